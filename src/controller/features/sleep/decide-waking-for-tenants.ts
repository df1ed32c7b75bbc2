/**
 * Wakes a sleeping Mysql just long enough to apply a changed MysqlDatabase. The doorbell relays no clients
 * meanwhile, so the Mysql can sleep again without another idle period. If a client connects to the doorbell,
 * the wake becomes an ordinary one.
 */
import { isReady } from '../../../api/pod-readiness.ts';
import { timestamp } from '../../../api/timestamp.ts';
import type { Action } from '../../actions/action.ts';
import type { Rule } from '../../decide/rule-types.ts';
import type { Facts } from '../../facts/facts.ts';
import { writeSleepRecord } from './decide-statefulset-sleep-annotation.ts';
import { causeToWake, isWaking } from './facts.ts';

export function wakeForTenants(facts: Facts): readonly Action[] {
  const { sleepRecord: record, at } = facts.observed;
  return record
    ? writeSleepRecord(
        facts,
        { ...record, phase: 'Waking', since: timestamp(at), forTenants: true },
        record.members,
      )
    : [];
}

export const wakingForTenants: Rule = (facts) => {
  const { primary, members, observed, at } = facts;
  if (observed.sleepRecord?.phase !== 'Waking' || !observed.sleepRecord.forTenants) return undefined;
  const { forTenants, ...record } = observed.sleepRecord;
  const step = { transitional: true, allowedWork: 'noObjects' } as const;
  const cause = isWaking(observed) ? causeToWake(facts) : 'the MysqlDatabases take long';
  if (cause)
    return {
      ...step,
      state: 'Waking',
      message: `Staying awake: ${cause}.`,
      actions: writeSleepRecord(facts, record),
    };
  const allMembersServe = primary && members.every(({ steady, pod }) => steady && pod && isReady(pod));
  if (!allMembersServe || !observed.mysql.status?.sharing?.observed) return undefined;
  return {
    ...step,
    state: 'FallingAsleep',
    message: 'The MysqlDatabases are applied, and no client has come.',
    actions: writeSleepRecord(facts, { ...record, forTenants, phase: 'FallingAsleep', since: timestamp(at) }),
  };
};
