/**
 * Decides which scheduled events to enable when a follower is promoted. Events that are known to run on the
 * source are enabled, and doubtful ones are reported as differences.
 */

import type { Difference } from '../agent-protocol/follower-difference-type.ts';
import { fromHex } from '../agent-protocol/hex.ts';
import type { GlobalVariables } from './compare-settings.ts';

/** Identifies a scheduled event as `SCHEMA.NAME`, with both parts in hex. */
export type EventId = string;

export interface SourceEvents {
  readonly enabled: readonly EventId[];
  /**
   * The events that the source has itself received by replication. Their status does not show whether they
   * are enabled on the server of origin.
   */
  readonly replicated: readonly EventId[];
}

export interface EventPlan {
  readonly toEnable: readonly EventId[];
  readonly differences: readonly Difference[];
}

const REMEDY = 'enable it after the promotion if it is to run';

const stayOff = (events: readonly EventId[], why: string): EventPlan => ({
  toEnable: [],
  differences: events.map((id) => ({
    kind: 'event',
    name: id.split('.').map(fromHex).join('.'),
    detail: `it stays off here, as ${why}`,
  })),
});

/**
 * True if event_scheduler is ON. That also holds on a fenced source, because super_read_only stops the
 * scheduler's thread without changing the variable.
 */
export const isSchedulerOn = (settings: GlobalVariables): boolean => settings.get('event_scheduler') === 'ON';

/**
 * Returns the events to enable at the promotion, and reports those that stay disabled. If only the source's
 * scheduler is off, events stay disabled, because a scheduler stopped for the cutover cannot be distinguished
 * from one that never ran.
 */
export function planEvents(
  { enabled, replicated }: SourceEvents,
  {
    theirs,
    ours,
    isReplica,
  }: { readonly theirs: GlobalVariables; readonly ours: GlobalVariables; readonly isReplica: boolean },
): EventPlan {
  if (isReplica) return stayOff([...enabled, ...replicated], `the source is a replica: ${REMEDY}`);
  if (!isSchedulerOn(theirs) && isSchedulerOn(ours))
    return stayOff(enabled, `the source's event_scheduler is off: turn that on, or ${REMEDY}`);
  // This also covers the case that both schedulers are off: the events are then enabled but idle, as on the
  // source.
  return { toEnable: enabled, differences: [] };
}
