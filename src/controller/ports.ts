/** The interfaces through which a reconcile reaches Kubernetes, the members and the clock. */
import type { Pause } from './observe/until-primary.ts';
import type { TenantPorts } from './sharing/reconcile.ts';

export interface Ports extends TenantPorts {
  /** Waits between two polls of a member that bootstraps. Without it, the member is not polled. */
  readonly pause?: Pause;
}
