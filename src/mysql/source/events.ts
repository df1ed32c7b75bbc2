/** Which scheduled events of a source start at the promotion of its follower: those that are known to run there. The others are named. */

import type { Difference } from '../protocol/difference.ts';
import { fromHex } from '../protocol/hex.ts';
import type { GlobalVariables } from './settings.ts';

/** The schema and the name in hexadecimal, with a dot between them. */
export type EventId = string;

export interface SourceEvents {
  readonly enabled: readonly EventId[];
  /** They have come by replication, which does not tell whether they are enabled where they come from. */
  readonly replicated: readonly EventId[];
}

export interface EventPlan {
  readonly toEnable: readonly EventId[];
  readonly differences: readonly Difference[];
}

const WAY_OUT = 'enable it after the promotion if it is to run';

const stayOff = (events: readonly EventId[], why: string): EventPlan => ({
  toEnable: [],
  differences: events.map((id) => ({
    kind: 'event',
    name: id.split('.').map(fromHex).join('.'),
    detail: `it stays off here, as ${why}`,
  })),
});

/** super_read_only stops the scheduler's thread, and leaves the variable. So a fenced server still says what it means to do. */
export const schedules = (settings: GlobalVariables): boolean => settings.get('event_scheduler') === 'ON';

/** Nobody can tell a scheduler that was stopped for the cutover from one that never ran. */
export function planEvents(
  { enabled, replicated }: SourceEvents,
  {
    theirs,
    ours,
    isReplica,
  }: { readonly theirs: GlobalVariables; readonly ours: GlobalVariables; readonly isReplica: boolean },
): EventPlan {
  if (isReplica) return stayOff([...enabled, ...replicated], `the source is a replica: ${WAY_OUT}`);
  if (!schedules(theirs) && schedules(ours))
    return stayOff(enabled, `the source's event_scheduler is off: turn that on, or ${WAY_OUT}`);
  // with both schedulers off, they are as enabled and as idle here as they are there
  return { toEnable: enabled, differences: [] };
}
