/**
 * Whether a member has spec.config. Its agent sets dynamic variables and publishes the outcome (src/agent/tasks/config). For the times
 * when the agent cannot be heard, annotations on the pod keep what it has said.
 */
import type { Pod, PodTemplateSpec } from 'kubernetes-types/core/v1.d.ts';
import { ANNOTATION } from '../../api/names.ts';
import type { MemberAnswer } from '../../mysql/members.ts';
import { readValue } from '../../mysql/protocol/values.ts';
import { NO_CONFIG } from '../desired/config-digest.ts';

export interface MemberConfig {
  /** The digest on the StatefulSet. */
  readonly wanted: string;
  /** `restart`: only a new pod gets it. */
  readonly is: 'applied' | 'pending' | 'restart' | 'refused';
  /** Why it is refused; or mysqld's warnings about one that is applied. */
  readonly detail: string;
}

export const configOn = ({ metadata }: Pod | PodTemplateSpec): string =>
  metadata?.annotations?.[ANNOTATION.config] ?? NO_CONFIG;

export function memberConfig(
  pod: Pod,
  template: PodTemplateSpec,
  answer: MemberAnswer | undefined,
  { isStuck, isReplaced, awaitsAgent }: Readonly<Record<'isStuck' | 'isReplaced' | 'awaitsAgent', boolean>>,
): MemberConfig {
  const wanted = configOn(template);
  const said = readValue(answer?.agent, 'config');
  const that = (is: MemberConfig['is'], detail = ''): MemberConfig => ({ wanted, is, detail });
  // a server is no judge of the variables of another version. The image alone does not tell: admission webhooks rewrite it
  const getsImage = pod.spec?.containers[0]?.image !== template.spec?.containers[0]?.image;
  if (said?.digest === wanted)
    return said.outcome === 'refused' && getsImage && isReplaced
      ? that('restart')
      : that(said.outcome, said.detail);
  if (said) return that('pending');
  if (configOn(pod) === wanted) return that('applied');
  // a server is not restarted for the lack of its agent, with a configuration that nobody has checked
  const hasAgent = awaitsAgent || pod.metadata?.annotations?.[ANNOTATION.configOffered] !== undefined;
  return that(hasAgent && !isStuck ? 'pending' : 'restart');
}
