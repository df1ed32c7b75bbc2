/** Inspects a MysqlSource's pods to choose the update strategy and the ServiceAccount of its Deployment. */
import type { Deployment } from 'kubernetes-types/apps/v1.d.ts';
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { sourceObjectName } from '../../api/source.ts';

/** How long after its grace period a Terminating pod counts as lost. A working kubelet removes it sooner. */
const LOST_AFTER_MS = 15_000;

export const hasLostPod = (pods: readonly Pod[], now: Date): boolean =>
  pods.some(({ metadata }) => Date.parse(`${metadata?.deletionTimestamp}`) + LOST_AFTER_MS < now.getTime());

/**
 * Returns the name of the pods' ServiceAccount, which is usually `NAME.mysqlsource`. Linkerd gives no
 * identity to an account with a dot in its name, so once it has injected its proxy, the source switches to
 * `NAME-mysqlsource` for good. Other sources keep the usual name, because users' policies may refer to it.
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
