/**
 * The rule for the states of a follower. The primary's agent runs the replication channel and the promotion,
 * and notifies the reconciler when either changes.
 */

import { isSourceDeclaredLost, isToBePromoted } from '../../../api/follower-promotion.ts';
import { conditionOf, isPromoted, type MysqlSpec } from '../../../api/mysql.ts';
import { ANNOTATION, LOST_SOURCE } from '../../../api/object-names-labels-and-ports.ts';
import { identityOf } from '../../../kubernetes/client-interface.ts';
import { readValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import type { FollowerChannelStatus } from '../../../mysql/agent-protocol/follower-channel-status-codec.ts';
import { REPLICAS_KEY } from '../../../mysql/config/follow-settings-codec.ts';
import { incompatibleTables } from '../../../mysql/report/incompatible-tables.ts';
import type { Action } from '../../actions/action.ts';
import type { Conclusion, Rule } from '../../decide/rule-types.ts';
import { digest } from '../../desired/detect-object-drift.ts';
import type { Facts } from '../../facts/facts.ts';
import { remarkOnComparison, waitForComparison } from './decide-promotion-wait-messages.ts';
import { replicationErrorMessage } from './decide-replication-error-messages.ts';
import { followConfigMapEntries } from './desired.ts';
import { cannotCompare } from './facts-promotion-comparison.ts';

export const following: Rule = (facts) => {
  const { follow, spec, primary, observed } = facts;
  if (!follow || !spec.follow || !primary || isPromoted(observed.mysql)) return undefined;
  if (follow.isPromoted) return promoting(`${primary.name} has stopped following.`, true);
  const { channel, comparison } = follow;
  const { host } = spec.follow;
  if (isSourceDeclaredLost(observed.mysql) && !spec.readOnly)
    return promoting(
      `Promoting without what has not arrived from ${host}.${remarkOnBlockers(facts)}${discarded(channel)}`,
      true,
    );
  const isRequested = isToBePromoted(observed.mysql);
  if (!channel || channel.state === 'starting')
    return (
      whileAgentIsAway(facts) ?? {
        state: 'Starting',
        message: `Starting replication from ${host}.`,
        transitional: true,
      }
    );
  if (channel.state !== 'running') {
    const without = `${isRequested ? ' The promotion waits for that.' : ''} To promote without the transactions that are missing, annotate with ${ANNOTATION.acceptDataLoss}: ${LOST_SOURCE}.${discarded(channel)}`;
    return {
      state: 'FollowBroken',
      message: `${replicationErrorMessage(channel, spec.follow)}.${without}`,
      transitional: false,
    };
  }
  // List the accounts that differ from the source's only if there is no comparison for a promotion, which
  // reports such differences itself.
  const accounts = comparison && comparison.state !== 'Skipped' ? [] : channel.differingAccounts;
  const remarks =
    remarkOnBlockers(facts) + remarksOn(channel, accounts, incompatibleTables(primary.report)?.text);
  // After the user cancels a promotion, the state stays Promoting until the agent has noticed. If the source
  // is already read-only, `channel.awaited` is unset, and only an active comparison shows that the agent may
  // still promote.
  const isComparing = (readValue(primary.report?.agent, 'comparison')?.state ?? 'idle') !== 'idle';
  if (!isRequested && !channel.awaited && !isComparing)
    return {
      state: 'Following',
      message: `${primary.name} replicates from ${host} and is read-only.${remarks}`,
      transitional: false,
    };
  if (!comparison) return promoting(`Calling off the promotion.${remarks}`, true);
  if (spec.readOnly) return promoting('The promotion waits until spec.readOnly is removed.', false);
  const unproven = waitForComparison(facts, comparison, channel, host);
  if (unproven) return promoting(`${unproven[0]}${remarks}`, unproven[1]);
  if (spec.follow.writersStoppedSeconds && channel.awaited === 'writable' && cannotCompare(primary))
    return promoting(
      `${primary.name} has the agent of an earlier release, which ignores writersStoppedSeconds and waits for ${host} to become read-only. If that cannot be, run kubectl rollout restart statefulset ${observed.mysql.metadata.name}.${remarks}`,
      false,
    );
  const [awaited, isUnderWay] = awaitedOf(channel, spec.follow);
  return promoting(`${awaited}.${remarkOnComparison(comparison)}${remarks}`, isUnderWay);
};

/**
 * Keeps the previous state while the primary's agent is unavailable, provided that the primary and the spec
 * are unchanged. Replication continues without the agent.
 */
function whileAgentIsAway({ primary, observed: { mysql } }: Facts): Conclusion | undefined {
  const { reason, message = '' } = conditionOf(mysql.status, 'Ready') ?? {};
  const isSame =
    mysql.status?.primary === primary?.name && mysql.status?.observedGeneration === mysql.metadata.generation;
  return primary?.agent?.isAway && isSame && (reason === 'Following' || reason === 'FollowBroken')
    ? { state: reason, message, transitional: false }
    : undefined;
}

const promoting = (message: string, transitional: boolean): Conclusion => ({
  state: 'Promoting',
  message,
  transitional,
});

/**
 * Returns a sentence on the relay log transactions that a forced promotion would discard. It always includes
 * a warning, because the applier may have stopped without the agent reporting it.
 */
function discarded(channel: FollowerChannelStatus | undefined): string {
  if (channel?.gtid)
    return ` That discards ${channel.gtid} and all that was received after it, as the applier has stopped there.`;
  return channel?.state === 'applier'
    ? ' That discards all that was received and is not applied, as the applier has stopped.'
    : ' That applies what was received, but discards any received transaction that fails, and all later ones.';
}

function awaitedOf(
  { awaited }: FollowerChannelStatus,
  { host, writersStoppedSeconds: seconds }: NonNullable<MysqlSpec['follow']>,
): readonly [text: string, isUnderWay: boolean] {
  switch (awaited) {
    case 'writable':
      return [
        `Waiting for ${host} to become read-only: set spec.readOnly on a Mysql, and super_read_only or read_only on any other server`,
        false,
      ];
    case 'replica':
      return [
        `${host} replicates from another server, or has unapplied transactions of one: fence that one, wait until ${host} has applied everything from it, and only then run STOP REPLICA. If ${host} has taken over without those transactions, run RESET REPLICA there instead`,
        false,
      ];
    case 'follower':
      return [`${host} is a follower itself: promote it first, then set spec.readOnly on it`, false];
    case 'member':
      return [
        `${host} is read-only, but its group may not be: set spec.readOnly on a Mysql; on another group, follow the primary and disable the member action mysql_disable_super_read_only_if_primary`,
        false,
      ];
    case 'moving':
      return seconds
        ? [`Waiting until ${host} has logged no write for ${seconds} s: stop all its writers`, false]
        : [`${host} is read-only. Waiting for its last commits`, true];
    case 'applying':
      return [
        seconds
          ? `Applying the last transactions of ${host}`
          : `${host} is read-only. Applying its last transactions`,
        true,
      ];
    case 'channel':
      return [`Waiting for the connection to ${host}`, true];
    case undefined:
      return ['Starting the promotion', true];
  }
}

function remarkOnBlockers({ primary }: Facts): string {
  const sessions = readValue(primary?.report?.agent, 'lag')?.blockedBy;
  return sessions
    ? ` Replication on ${primary?.name} waits for ${sessions}: see spec.replication.applierGracePeriodSeconds.`
    : '';
}

const remarksOn = ({ lagSeconds }: FollowerChannelStatus, accounts: readonly string[], tables = ''): string =>
  [
    lagSeconds > 0 && ` It is at least ${lagSeconds} s behind.`,
    tables &&
      ` A group refuses writes to these tables, so correct them on the source before they get a row: ${tables}.`,
    accounts.length > 0 && ` Accounts are not replicated, and these differ by now: ${accounts.join(', ')}.`,
  ]
    .filter(Boolean)
    .join('');

/**
 * Annotates the members' pods when the follower settings in the ConfigMap have changed. A changed annotation
 * makes the kubelet refresh the mounted ConfigMap immediately, instead of within a minute or two.
 */
export function annotateFollowSettings({ staying, observed: { mysql, children } }: Facts): readonly Action[] {
  const keys = followConfigMapEntries(mysql);
  const live = children.configMap?.data;
  if (!keys || live?.follow !== keys.follow || live.promotion !== keys.promotion) return [];
  const wanted = digest(`${keys.follow}${keys.promotion ?? ''}${live[REPLICAS_KEY] ?? ''}`);
  return staying.flatMap(({ pod, report, deleting }): Action[] =>
    pod && report && !deleting && pod.metadata.annotations?.[ANNOTATION.followOffered] !== wanted
      ? [
          {
            do: 'annotate',
            target: identityOf('Pod', pod),
            annotations: { [ANNOTATION.followOffered]: wanted },
          },
        ]
      : [],
  );
}
