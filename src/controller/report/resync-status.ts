/**
 * Builds `status.resync`, from which the periodic resync learns when the Mysql needs a reconcile. It records
 * the expected state of the StatefulSet and pods, not the observed one. A change to a pod therefore costs no
 * status write, and a repair that has failed or was interrupted remains visible as a difference.
 */
import { conditionOf, type Mysql } from '../../api/mysql.ts';
import type { ResyncStatus } from '../../api/resync-status-types.ts';
import { millisOf } from '../../api/timestamp.ts';
import { agentResync } from '../features/agent/report.ts';
import { backupResync } from '../features/backup/report.ts';
import { poolerResync } from '../features/pooler/report.ts';
import { sleepResync } from '../features/sleep/report.ts';
import { unloggedResync } from '../features/unlogged/report.ts';
import { membersResync, storageResync } from './members.ts';
import type { ResyncFragment } from './status-fragment-types.ts';

const conditionsResync: ResyncFragment = ({ status }) => ({
  deadlines: [
    conditionOf(status, 'Ready')?.status !== 'True' && { reason: 'it is not Ready' },
    conditionOf(status, 'Progressing')?.status === 'True' && { reason: 'something is under way' },
  ],
});

/** A comparison of the accounts that has failed, or a repair that waits, needs a primary to go on. */
const accountsResync: ResyncFragment = ({ status: { accounts, primary } }) => ({
  deadlines: [
    accounts && !accounts.checked && primary !== undefined && { reason: 'its accounts are not checked' },
  ],
});

const FRAGMENTS: readonly ResyncFragment[] = [
  conditionsResync,
  accountsResync,
  sleepResync,
  poolerResync,
  membersResync,
  storageResync,
  agentResync,
  unloggedResync,
  backupResync,
];

/** Returns `status.resync` for a Mysql that already has the rest of its new status. */
export function resyncStatus(mysql: Required<Mysql>, now: Date): ResyncStatus {
  const needs = FRAGMENTS.map((fragment) => fragment(mysql, now));
  const [next] = needs
    .flatMap(({ deadlines = [] }) => deadlines.flatMap((deadline) => deadline || []))
    .sort((a, b) => millisOf(a.time) - millisOf(b.time));
  // A deadline without a time makes the next resync trigger a reconcile in any case, so the other fields are
  // not needed.
  if (next && next.time === undefined) return { next };
  const expected = needs
    .flatMap((need) => Object.entries(need.expected ?? {}))
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => [key, String(value)]);
  const seenUntil = needs
    .flatMap((need) => Object.entries(need.seenUntil ?? {}))
    .map(([key, time]) => [key, new Date(time).toISOString()]);
  return {
    ...(next && { next }),
    expected: Object.fromEntries(expected),
    seenUntil: Object.fromEntries(seenUntil),
  };
}
