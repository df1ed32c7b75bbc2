/**
 * Wakes a sleeping Mysql just long enough to apply a changed MysqlDatabase. The doorbell relays no clients
 * meanwhile, so the Mysql can sleep again without another idle period. If a client connects to the doorbell,
 * the wake becomes an ordinary one.
 */
import { isReady } from '../../../api/ready.ts';
import { timestamp } from '../../../api/timestamp.ts';
import type { Action } from '../../actions/action.ts';
import type { Rule } from '../../decide/conclusion.ts';
import type { Facts } from '../../facts/facts.ts';
import { writeNote } from './decide-note.ts';
import { causeToWake, isWaking } from './facts.ts';

export function wakeForTenants(facts: Facts): readonly Action[] {
  const { sleepNote: note, at } = facts.observed;
  return note
    ? writeNote(facts, { ...note, phase: 'Waking', since: timestamp(at), forTenants: true }, note.members)
    : [];
}

export const wakingForTenants: Rule = (facts) => {
  const { primary, members, observed, at } = facts;
  if (observed.sleepNote?.phase !== 'Waking' || !observed.sleepNote.forTenants) return undefined;
  const { forTenants, ...note } = observed.sleepNote;
  const step = { transitional: true, allowedWork: 'noObjects' } as const;
  const cause = isWaking(observed) ? causeToWake(facts) : 'the MysqlDatabases take long';
  if (cause)
    return { ...step, state: 'Waking', message: `Staying awake: ${cause}.`, actions: writeNote(facts, note) };
  const isWhole = primary && members.every(({ steady, pod }) => steady && pod && isReady(pod));
  if (!isWhole || !observed.mysql.status?.sharing?.observed) return undefined;
  return {
    ...step,
    state: 'FallingAsleep',
    message: 'The MysqlDatabases are applied, and no client has come.',
    actions: writeNote(facts, { ...note, forTenants, phase: 'FallingAsleep', since: timestamp(at) }),
  };
};
