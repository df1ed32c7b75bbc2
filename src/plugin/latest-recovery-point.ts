/** Describes the latest recovery point for `kubectl mysql backups`. */
import { conditionOf, isArchived, type Mysql } from '../api/mysql.ts';

/**
 * Returns how far a restore can reach, or undefined if that is unknown. The status updates its recovery point
 * only every ten minutes, so that time would look too old while the archive is complete.
 */
export function latestRecoveryPoint({ spec, status }: Pick<Mysql, 'spec' | 'status'>): string | undefined {
  const recorded = status?.backup?.lastRecoverabilityPoint;
  const protection = conditionOf(status, 'Protected');
  const isComplete = protection?.status === 'True' || protection?.reason === 'TablesLeftOut';
  if (!isArchived({ spec }) || !isComplete) return recorded;
  const state = conditionOf(status, 'Ready')?.reason;
  if (state === 'Hibernated' || state === 'Asleep') return 'the last write before the members stopped';
  return status?.nodes?.length ? 'about a minute ago' : recorded;
}
