/** Emits an Event when a member's volume stalls, and when a member that has left for that reason is back. */
import type { EventToRecord } from '../../../kubernetes/client-interface.ts';
import type { Facts } from '../../facts/facts.ts';
import { type Disk, STALLED } from './facts.ts';

const EVENTS = {
  Stalled: { type: 'Warning', reason: 'DiskStalled', text: STALLED },
  Recovered: {
    type: 'Normal',
    reason: 'DiskRecovered',
    text: 'has left its group because its volume hung. The volume works again',
  },
} as const satisfies Record<Disk, unknown>;

export const diskEvents = ({ memberViews, observed: { mysql } }: Facts): readonly EventToRecord[] =>
  memberViews.flatMap(({ name, disk }) => {
    if (!disk || disk === mysql.status?.members?.find((one) => one.name === name)?.disk) return [];
    const { type, reason, text } = EVENTS[disk];
    return { regarding: mysql, type, reason, action: 'Reconcile', note: `${name} ${text}.` };
  });
