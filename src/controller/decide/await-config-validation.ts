/**
 * Handles a change of spec.config, which goes to the running members first. Their agents set the dynamic
 * variables, and report any setting that would keep a new pod from starting.
 */

import { ANNOTATION } from '../../api/object-names-labels-and-ports.ts';
import { identityOf } from '../../kubernetes/client-interface.ts';
import { readValue } from '../../mysql/agent-protocol/agent-published-values.ts';
import type { Action } from '../actions/action.ts';
import { configDigest, NO_CONFIG } from '../desired/config-digest.ts';
import type { Facts } from '../facts/facts.ts';
import { configOn } from '../facts/member-config-state.ts';
import { agentFailing } from '../features/agent/decide-agent-failing-state.ts';
import { notWritable, storageDegraded } from './member-cannot-commit.ts';
import { names, READING_LOGS } from './message-parts.ts';
import { firstOf, type Rule } from './rule-types.ts';
import { switchingOver } from './switching-over.ts';

/**
 * Matches while a member has not yet checked the new spec.config, or has refused it. No pod is added or
 * replaced meanwhile. Owned objects are still written, because a correction reaches the members through the
 * ConfigMap.
 */
export const awaitingConfigValidation: Rule = (facts) => {
  const behind = facts.staying
    .filter(({ config }) => config?.is === 'pending' || config?.is === 'refused')
    // Do not wait for an outdated pod whose agent is failing, because replacing the pod may repair the agent.
    .filter(({ agent, outdated }) => !(agent?.failure && outdated));
  if (!facts.group || behind.length === 0) return undefined;
  const wanted = configDigest(facts.spec);
  const refusing = behind.find(({ config }) => config?.is === 'refused' && config.wanted === wanted);
  if (refusing) {
    const hint = /(slow_query|general)_log_file/.test(refusing.config?.detail ?? '')
      ? ` ${READING_LOGS}`
      : '';
    return (
      switchingOver(facts) ?? {
        state: 'Invalid',
        message: `MySQL ${refusing.version} refuses spec.config: ${refusing.config?.detail}. Correct it: running members keep their settings, but a new pod may not start.${hint}`,
        transitional: false,
      }
    );
  }
  const failing = agentFailing(behind);
  return (
    (failing && switchingOver(facts)) ??
    firstOf([notWritable, storageDegraded], facts) ??
    failing ?? {
      state: 'RollingOut',
      message: `Waiting for ${names(behind)} to apply spec.config.`,
      transitional: true,
    }
  );
};

/**
 * Annotates each pod with the digest of the wanted spec.config, and records in a second annotation when the
 * member has applied it. Changing an annotation also makes the kubelet refresh the pod's ConfigMap at once,
 * rather than within a minute or two.
 */
export const annotateConfig = ({ staying }: Facts): readonly Action[] =>
  staying.flatMap(({ pod, config, report, deleting }): Action[] => {
    if (!pod || !config || deleting || !readValue(report?.agent, 'config')) return [];
    const { wanted, is } = config;
    const isAnnotated =
      (is === 'applied' ? configOn(pod) : pod.metadata.annotations?.[ANNOTATION.configOffered]) === wanted;
    if (isAnnotated || is === 'restart') return [];
    const annotations = {
      [ANNOTATION.configOffered]: wanted,
      ...(is === 'applied' ? { [ANNOTATION.config]: wanted === NO_CONFIG ? null : wanted } : {}),
    };
    return [{ do: 'annotate', target: identityOf('Pod', pod), annotations }];
  });
