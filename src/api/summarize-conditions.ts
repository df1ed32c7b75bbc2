/** Sums up a Mysql's conditions for people, as the plugin and the local status page show them. */
import { conditionOf, type MysqlStatus } from './mysql.ts';
import type { ReasonOf } from './reasons.ts';
import { traitsOf } from './state-traits.ts';

/** The reasons with which Protected is False although nothing has failed. */
const NOTHING_FAILED: ReadonlySet<string> = new Set<ReasonOf<'Protected'>>([
  'NotConfigured',
  'FirstBackup',
  'Removing',
]);

/** True if the Mysql has backups that have failed, are late, or could not restore its current data. */
export function areBackupsFailing(status: MysqlStatus | undefined): boolean {
  const protection = conditionOf(status, 'Protected');
  return protection?.status === 'False' && !NOTHING_FAILED.has(protection.reason);
}

/**
 * Returns what is wrong although the state's name says that all is well, such as "not Ready". A state like
 * Healthy describes only the members, so it stays when a change is refused or a backup fails.
 */
export function caveatOf(status: MysqlStatus | undefined): string | undefined {
  const ready = conditionOf(status, 'Ready');
  if (!ready || traitsOf(ready.reason)?.health !== 'ready') return undefined;
  if (ready.status !== 'True') return 'not Ready';
  if (conditionOf(status, 'Degraded')?.status === 'True') return 'Degraded';
  return areBackupsFailing(status) ? 'not Protected' : undefined;
}

/** Returns the state with its caveat, such as "Healthy, but not Ready". */
export function headlineOf(status: MysqlStatus | undefined): string {
  const state = conditionOf(status, 'Ready')?.reason ?? 'New';
  const caveat = caveatOf(status);
  return caveat ? `${state}, but ${caveat}` : state;
}

/** Explains a member's state if its name does not. Returns undefined for the other states. */
export const explainMemberState = (state: string): string | undefined =>
  state === 'Unanswering' ? 'its pod runs, but mysqld does not answer the operator' : undefined;
