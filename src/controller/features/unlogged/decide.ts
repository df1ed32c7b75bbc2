/**
 * The rules for evidence of writes that bypassed the binary log. After such writes, another primary could
 * serve different rows, so planned changes of the primary wait until the members are known to agree.
 */
import { ANNOTATION } from '../../../api/object-names-labels-and-ports.ts';
import { readValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import { countWithNoun } from '../../../util/count-with-noun.ts';
import { awaitingConfigValidation } from '../../decide/await-config-validation.ts';
import { joining } from '../../decide/joining.ts';
import { notWritable, storageDegraded } from '../../decide/member-cannot-commit.ts';
import { describeRowDifferences, names } from '../../decide/message-parts.ts';
import { rollingOut } from '../../decide/rolling-out.ts';
import { type Conclusion, firstOf, type Rule } from '../../decide/rule-types.ts';
import { rebuildAdvice } from '../../decide/tables-differ.ts';
import { haltingRollout } from '../../decide/unready-sidecars.ts';
import type { Facts } from '../../facts/facts.ts';
import { canCloneFrom } from '../../facts/rebuild-eligibility.ts';
import { following } from '../follow/decide.ts';
import { NO_AGENT } from './facts-member-row-comparison.ts';
import { evidenceOn, type Indicator, type IndicatorKind } from './facts-new-evidence.ts';
import { deferralMessage } from './facts-recurring-evidence.ts';

const OVERRIDE = `annotate with ${ANNOTATION.acceptUnloggedWrites}: "true"`;

/**
 * Reports suspected unlogged writes, and thereby blocks switchovers, rollouts and scaling, whose rules come
 * later. It does not block a scale-down that removes every differing member.
 */
export const holdingUntilCompared: Rule = (facts) => {
  const { unlogged, settings, staying, primary } = facts;
  if (!unlogged.isSuspected || settings.isAccepted || !primary) return undefined;
  const { differing, differences } = unlogged;
  const areLeftOut =
    differing.length === differences.length && !differing.some((one) => staying.includes(one));
  if (differing.length > 0 && areLeftOut) return undefined;
  return rollingOutForAgent(facts) ?? concluding(facts, 'Switchovers, rollouts and scaling wait.');
};

/**
 * Reports suspected unlogged writes without blocking planned changes, after the user has accepted the risk.
 */
export const reportingAcceptedUnloggedWrites: Rule = (facts) =>
  facts.primary && facts.unlogged.isSuspected ? concluding(facts) : undefined;

/**
 * Lets a rollout replace a secondary although the members are not compared yet.
 *
 * Legacy (pods of 3b61ee4): Agents of that release cannot compare members, so a rollout may replace one
 * secondary, whose new agent then compares.
 */
const rollingOutForAgent: Rule = (facts) => {
  const { unlogged, staying, primary } = facts;
  const isPossible = staying.some((view) => view.outdated && view !== primary) && !joining(facts);
  return unlogged.obstacle === NO_AGENT && isPossible
    ? firstOf([awaitingConfigValidation, haltingRollout, rollingOut], facts)
    : undefined;
};

/**
 * Returns the state and message for suspected unlogged writes. States that affect clients more directly, such
 * as NotWritable, take precedence.
 */
function concluding(facts: Facts, ...hold: readonly string[]): Conclusion {
  const absent = joining(facts);
  const other = firstOf(absent ? [notWritable] : [notWritable, storageDegraded, following], facts);
  if (other && other.state !== 'Following') return hold.length > 0 ? withHoldMessage(other) : other;
  if (facts.unlogged.differences.length > 0) return differ(facts, hold, absent);
  const suspicion = [
    `Writes may have bypassed the binary log: ${describeEvidence(facts.unlogged.signs)}.`,
    ...hold,
  ];
  if (absent) {
    const wait = `The members are compared once all are ONLINE; to go on without that, ${OVERRIDE}.`;
    return { ...absent, message: [absent.message, ...suspicion, wait].join(' ') };
  }
  const step = nextStep(facts);
  return { ...step, message: [...suspicion, step.message].join(' ') };
}

/**
 * Appends to another state's message that planned changes are blocked, because the remedy for that state may
 * be a switchover or a spec change.
 */
const withHoldMessage = (other: Conclusion): Conclusion => ({
  ...other,
  message: `${other.message} Writes may have bypassed the binary log, so switchovers, rollouts and scaling wait; to go on, ${OVERRIDE}.`,
});

function nextStep({ name, unlogged, members, agentRelease }: Facts): Conclusion {
  const { openOn, obstacle, comparer, progress, deferredUntil } = unlogged;
  if (deferredUntil)
    return {
      state: 'Unsafe',
      message: `${deferralMessage(deferredUntil)} The members are compared then; to go on without that, ${OVERRIDE}.`,
      transitional: false,
    };
  if (obstacle) {
    const remedy =
      obstacle === NO_AGENT ? 'Delete the pod of a secondary, whose new agent can. Or compare' : 'Compare';
    return {
      state: 'Unsafe',
      message: `The members cannot be compared (${obstacle}). ${remedy} them with kubectl mysql checksum ${name}, save what differs, and ${OVERRIDE}.`,
      transitional: false,
    };
  }
  const comparing = (message: string, transitional: boolean): Conclusion => ({
    state: 'Comparing',
    message,
    transitional,
  });
  if (openOn.length > 0)
    return comparing(
      `The members are compared once no session on ${listed(openOn)} has sql_log_bin off; to go on without that, ${OVERRIDE}.`,
      true,
    );
  if (members.filter(({ steady }) => steady).length < 2)
    return comparing(
      `No other member is ONLINE to compare with, and one may have rows that the primary lacks; to go on without that, ${OVERRIDE}.`,
      true,
    );
  const soFar = progress ? `: done with ${progress.done} of ${countWithNoun(progress.tables, 'table')}` : '';
  if (comparer) return comparing(`The agent of ${comparer.name} compares the members${soFar}.`, true);
  // Count the wait as transitional only if an agent already has the current image. Otherwise the agents must
  // be replaced first, which never happens in a transitional state.
  const isStarting = members.some(({ agent }) => agent && agent.image === agentRelease.image);
  return comparing(
    `Waiting for an agent that can compare the members; to go on without that, ${OVERRIDE}.`,
    isStarting,
  );
}

function differ(facts: Facts, hold: readonly string[], absent: Conclusion | undefined): Conclusion {
  const { differences, signs, deferredUntil } = facts.unlogged;
  const { sentence, ...candidate } = remedyFor(facts);
  const sentences = [
    describeRowDifferences(differences),
    ...(signs.length > 0 ? [`Before that, ${describeEvidence(signs)}.`] : []),
    ...(deferredUntil ? [deferralMessage(deferredUntil)] : []),
    ...hold,
    sentence,
    ...(absent ? [absent.message] : []),
  ];
  return {
    state: 'TablesDiffer',
    message: sentences.join(' '),
    transitional: absent?.transitional ?? false,
    ...candidate,
  };
}

/**
 * Returns the advice for members whose rows differ, and the member to rebuild. A member that received the
 * unlogged writes is never the rebuild candidate, because after a failover it has the only copy of them.
 */
function remedyFor({ unlogged: { differing, signs }, primary }: Facts): {
  sentence: string;
  rebuildCandidate?: string;
} {
  const [first] = differing;
  if (!first || !primary) return { sentence: 'The primary has changed, so they are compared again.' };
  const written = differing.find(({ name }) =>
    signs.some(({ member, sign }) => member === name && sign !== 'uncounted'),
  );
  if (written)
    return {
      sentence:
        `If ${written.name} has the right rows, ${OVERRIDE}, set spec.primary to ${written.ordinal}, and then rebuild the others. ` +
        `Otherwise: ${rebuildAdvice(primary, written)}`,
    };
  return {
    sentence: rebuildAdvice(primary, first),
    ...(canCloneFrom(primary, first) && { rebuildCandidate: first.name }),
  };
}

const INDICATOR_TEXTS: Readonly<Record<string, string>> = {
  set: 'sql_log_bin was set',
  setSession: 'sql_log_bin was set',
  session: 'sql_log_bin was set',
  import: 'a tablespace was imported',
  uncounted: 'the statement digests were truncated, full or off',
  converted: 'a MEMORY table with rows was converted or removed',
  definitions: 'the table definitions differed',
  skipped: 'a setting let a member skip writes',
  filtered: 'a setting kept writes out of it',
  returned: 'a member is back that the last comparison left out',
} satisfies Record<IndicatorKind, string>;

const listed = (members: readonly string[]): string => names(members.map((name) => ({ name })));

const describeEvidence = (signs: readonly Indicator[]): string =>
  [...Map.groupBy(signs, ({ sign }) => INDICATOR_TEXTS[sign] ?? sign)]
    .map(([what, all]) => {
      const members = [...new Set(all.flatMap(({ member }) => member ?? []))].sort();
      return members.length > 0 ? `${what} on ${listed(members)}` : what;
    })
    .join('; ');

/**
 * Wraps the rule of a planned change, so that it acts only once this reconcile has read each member's
 * evidence of unlogged writes directly. The agent's published evidence is some seconds old and is not enough.
 */
export const onceEvidenceIsRead =
  (rule: Rule): Rule =>
  (facts) => {
    const conclusion = rule(facts);
    const { unlogged, settings, members } = facts;
    if (
      !conclusion?.actions?.length ||
      members.length < 2 ||
      settings.isAccepted ||
      unlogged.unread.length === 0
    )
      return conclusion;
    const message = `Waiting for ${names(unlogged.unread)} to tell whether writes have bypassed the binary log; to go on without that, ${OVERRIDE}.`;
    return { ...conclusion, message, actions: [] };
  };

export function digestWarnings({ members }: Facts): readonly string[] {
  const incomplete = members.filter((member) => evidenceOn(member)?.isIncomplete);
  return incomplete.length > 0
    ? [
        `The statement digests of ${names(incomplete)} are full or off, so writes with sql_log_bin = 0 may go unnoticed.`,
      ]
    : [];
}

export function memoryTableWarnings({ members }: Facts): readonly string[] {
  const holders = members.flatMap(({ name, report }) => {
    const table = readValue(report?.agent, 'unlogged')?.memoryTable;
    return table ? [{ name, table }] : [];
  });
  return [...Map.groupBy(holders, ({ table }) => table)].map(
    ([table, all]) =>
      `The MEMORY table ${table} has rows on ${names(all)}, which a restart or a clone does not keep. Dump them there, and load them into a new InnoDB table.`,
  );
}
