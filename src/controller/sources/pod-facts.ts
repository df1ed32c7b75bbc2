/** Derives from a source's present pods what its Deployment must be like. */
import type { Deployment } from 'kubernetes-types/apps/v1.d.ts';
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { sourceObjectName } from '../../api/source.ts';

/** How long after the end of its grace period a pod counts as lost. A kubelet that runs removes it sooner. */
const LOST_AFTER_MS = 15_000;

export const hasLostPod = (pods: readonly Pod[], now: Date): boolean =>
  pods.some(({ metadata }) => Date.parse(`${metadata?.deletionTimestamp}`) + LOST_AFTER_MS < now.getTime());

/**
 * Returns the name of the pods' ServiceAccount. Linkerd gives no identity to an account with a dot, so a
 * source changes to one without a dot once Linkerd has injected its proxy. Other sources keep the usual name,
 * to which users' policies may refer.
 */
export function accountOf(source: string, deployment: Deployment | undefined, pods: readonly Pod[]): string {
  const withoutDot = sourceObjectName(source).replace('.', '-');
  const hasLinkerd = pods.some(({ spec }) =>
    [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].some(
      ({ name }) => name === 'linkerd-proxy',
    ),
  );
  const hasChanged = deployment?.spec?.template.spec?.serviceAccountName === withoutDot;
  return hasLinkerd || hasChanged ? withoutDot : sourceObjectName(source);
}
