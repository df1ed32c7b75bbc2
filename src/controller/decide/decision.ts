/** What one reconcile concludes: one word for the state, one sentence for a person, and what is to be done about it now. */

import type { BootstrapRecord, ShutdownRecord } from '../../api/mysql.ts';
import type { State } from '../../api/reasons.ts';
import type { Requests } from '../../api/requests.ts';
import type { Action } from '../actions/action.ts';
import type { Rebuild } from '../facts/rebuilds.ts';

export interface Requeue {
  /** `afterStatusWrite`: only if this reconcile changes the status. An action that was carried out causes a requeue in any case. */
  readonly when: 'always' | 'afterStatusWrite' | 'never';
  /** It waits for a time, of which no event will tell. */
  readonly hasTimeout: boolean;
  /** Only the members' answers can change the decision, so most requeues need not read the API. */
  readonly awaitsOnlyMembers: boolean;
  /** A client waits for the members to wake. */
  readonly isClientWaiting: boolean;
}

export interface Decision {
  readonly state: State;
  /** One or two sentences for a person: what is waited for, which pods or members, and the way out where there is one. */
  readonly message: string;
  /** The writes are carried out in this order, then all commands side by side. */
  readonly actions: readonly Action[];
  /** True while something is under way that may change within seconds. */
  readonly transitional: boolean;
  readonly requeue: Requeue;
  /** The members' answers contradict each other, as they are from different moments. The next reconcile most likely tells more. */
  readonly unsure: boolean;
  /** Agents are being replaced, or are coming up, beside the state. The function requeues for that too. */
  readonly agentProgress?: string | undefined;
  /** The choice to be recorded in status (by compare-and-swap) before a later reconcile may act on it. */
  readonly bootstrap?: BootstrapRecord;
  /** What the status is to keep of a hibernation or sleep. */
  readonly shutdown?: ShutdownRecord;
  /** When the planned change first had to wait for sessions. */
  readonly awaitingSessionsSince?: string;
  /** The member that the message advises to rebuild. */
  readonly rebuildCandidate?: string;
  readonly rebuilds?: Rebuild[];
  readonly requests?: Requests;
}
