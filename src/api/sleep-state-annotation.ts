/**
 * The sleep record, which tracks a Mysql that is falling asleep, asleep or waking. It is an annotation on the
 * StatefulSet, so that one write changes both the record and the replicas (docs/adr/0032).
 */
import type { KubernetesObject } from './kubernetes-object.ts';
import { conditionOf, type Mysql } from './mysql.ts';
import { ANNOTATION } from './object-names-labels-and-ports.ts';

const PHASES = ['FallingAsleep', 'Asleep', 'Waking'] as const;

export interface SleepRecord {
  readonly phase: (typeof PHASES)[number];
  /** When the phase began. */
  readonly since: string;
  /** The generation of the Mysql when it began to fall asleep. */
  readonly generation: number;
  /** The number of replicas to start when the Mysql wakes. */
  readonly members: number;
  /**
   * When the Services were first seen to route to the doorbell, the proxy that holds connections while the
   * members are stopped. Set in the phase FallingAsleep.
   */
  readonly routedAt?: string;
  /**
   * True if the Mysql was woken only to apply changes of MysqlDatabases, and no client has connected since.
   */
  readonly forTenants?: true;
}

/**
 * Returns the StatefulSet's sleep record, or undefined if it has none. A malformed annotation counts as none,
 * so the members start.
 */
export function sleepRecordOn(set: KubernetesObject | undefined): SleepRecord | undefined {
  const text = set?.metadata?.annotations?.[ANNOTATION.sleep];
  try {
    const record = text && JSON.parse(text);
    return PHASES.includes(record?.phase) && Number.isInteger(record.members) && record.members > 0
      ? record
      : undefined;
  } catch {
    return undefined;
  }
}

/** True if the Mysql is asleep or waking, so that its members are stopped or not all running yet. */
export const isStopped = (record: SleepRecord | undefined): boolean =>
  record !== undefined && record.phase !== 'FallingAsleep';

/** True if the Ready condition reports the state Asleep. */
export const isAsleep = ({ status }: Mysql): boolean => conditionOf(status, 'Ready')?.reason === 'Asleep';

/**
 * The status that the reconciler reads from the doorbell, the proxy that holds connections to a sleeping
 * Mysql. The `reaches…` fields say whether it can reach the primary and the reconciler, and only the route
 * `/check` returns them.
 */
export interface DoorbellStatus {
  /** True if a client is waiting for the Mysql to wake, or disconnected before a primary was available. */
  readonly ringing: boolean;
  readonly reachesPrimary?: boolean;
  readonly reachesFunction?: boolean;
}
