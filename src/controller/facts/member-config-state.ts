/**
 * Determines whether a member runs with the current `spec.config`. The member's agent sets dynamic variables
 * and publishes the outcome (src/agent/tasks/config). Annotations on the pod preserve that outcome for times
 * when the agent's values cannot be read.
 */
import type { Pod, PodTemplateSpec } from 'kubernetes-types/core/v1.d.ts';
import { ANNOTATION } from '../../api/object-names-labels-and-ports.ts';
import { readValue } from '../../mysql/agent-protocol/agent-published-values.ts';
import type { SuccessfulReport } from '../../mysql/members-interface.ts';
import { NO_CONFIG } from '../desired/config-digest.ts';

export interface MemberConfig {
  /** The digest of the wanted configuration, from the StatefulSet's pod template. */
  readonly wanted: string;
  /** The state of the wanted configuration on this member. `restart` means that it needs a new pod. */
  readonly is: 'applied' | 'pending' | 'restart' | 'refused';
  /** Why the configuration was refused, or mysqld's warnings about an applied configuration. */
  readonly detail: string;
}

export const configOn = ({ metadata }: Pod | PodTemplateSpec): string =>
  metadata?.annotations?.[ANNOTATION.config] ?? NO_CONFIG;

export function memberConfig(
  pod: Pod,
  template: PodTemplateSpec,
  report: SuccessfulReport | undefined,
  { isStuck, isReplaced, awaitsAgent }: Readonly<Record<'isStuck' | 'isReplaced' | 'awaitsAgent', boolean>>,
): MemberConfig {
  const wanted = configOn(template);
  const published = readValue(report?.agent, 'config');
  const withState = (is: MemberConfig['is'], detail = ''): MemberConfig => ({ wanted, is, detail });
  // If mysqld has rejected the configuration but the pod is about to get another image, restart it anyway: a
  // server cannot validate the variables of another version. A different image name alone does not prove such
  // a change, because admission webhooks rewrite names, so the pod's revision must be outdated too.
  const getsImage = pod.spec?.containers[0]?.image !== template.spec?.containers[0]?.image;
  if (published?.digest === wanted)
    return published.outcome === 'refused' && getsImage && isReplaced
      ? withState('restart')
      : withState(published.outcome, published.detail);
  if (published) return withState('pending');
  if (configOn(pod) === wanted) return withState('applied');
  // If the agent is only temporarily absent, wait for it instead of restarting the server with a
  // configuration that has not been validated.
  //
  // Legacy (pods of 78f6dde): Agents of that release do not apply `spec.config`, so their pods are replaced
  // when it changes.
  const hasAgent = awaitsAgent || pod.metadata?.annotations?.[ANNOTATION.configOffered] !== undefined;
  return withState(hasAgent && !isStuck ? 'pending' : 'restart');
}
