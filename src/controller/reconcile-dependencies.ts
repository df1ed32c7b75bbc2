/** The interfaces through which a reconcile reaches Kubernetes, the members and the clock. */
import type { Pause } from './observe/poll-bootstrap-until-writable.ts';
import type { TenantPorts } from './tenants/reconcile.ts';

export interface ReconcileDependencies extends TenantPorts {
  /** Waits between two polls of a member that bootstraps. Without it, the member is not polled. */
  readonly pause?: Pause;
}
