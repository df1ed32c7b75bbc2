/** A changed spec.config goes to the running members first. They set what they can, and tell what a new pod would not start with. */

import { ANNOTATION } from '../../api/names.ts';
import { identityOf } from '../../kubernetes/cluster.ts';
import { readValue } from '../../mysql/protocol/values.ts';
import type { Action } from '../actions/action.ts';
import { configDigest, NO_CONFIG } from '../desired/config-digest.ts';
import { configOn } from '../facts/config.ts';
import type { Facts } from '../facts/facts.ts';
import { agentFailing } from '../features/agent/decide-failing.ts';
import { firstOf, type Rule } from './conclusion.ts';
import { notWritable, storageDegraded } from './not-writable.ts';
import { names, READING_LOGS } from './sentences.ts';
import { switchingOver } from './switching-over.ts';

/** No pod is added or replaced meanwhile. Objects are still written: the correction reaches the members in the ConfigMap. */
export const configuring: Rule = (facts) => {
  const behind = facts.staying
    .filter(({ config }) => config?.is === 'pending' || config?.is === 'refused')
    // the new pod may be what repairs its agent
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

/** A changed annotation also makes the kubelet refresh the pod's ConfigMap now, and not within a minute or two. */
export const noteConfig = ({ staying }: Facts): readonly Action[] =>
  staying.flatMap(({ pod, config, answer, deleting }): Action[] => {
    if (!pod || !config || deleting || !readValue(answer?.agent, 'config')) return [];
    const { wanted, is } = config;
    const isNoted =
      (is === 'applied' ? configOn(pod) : pod.metadata.annotations?.[ANNOTATION.configOffered]) === wanted;
    if (isNoted || is === 'restart') return [];
    const annotations = {
      [ANNOTATION.configOffered]: wanted,
      ...(is === 'applied' ? { [ANNOTATION.config]: wanted === NO_CONFIG ? null : wanted } : {}),
    };
    return [{ do: 'annotate', target: identityOf('Pod', pod), annotations }];
  });
