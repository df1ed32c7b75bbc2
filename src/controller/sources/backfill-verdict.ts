/** Decides the condition Backfilled of a source, from what its pod has reported. */
import type { ConfigMap } from 'kubernetes-types/core/v1.d.ts';
import type { Mysql } from '../../api/mysql.ts';
import { BACKFILL_REASONS, isAtRest, type MysqlSource } from '../../api/source.ts';
import { type BackfillReport, reportIn } from '../../api/source-record.ts';
import { selectAdvice } from './mysql-needs.ts';
import { wakeAdvice } from './verdict.ts';

/**
 * Returns the reason and message of the condition, or undefined if the source has no spec.backfill. `mysql`
 * is undefined if the reconcile has ended before it applied the Deployment, as when the Mysql does not exist.
 */
export function backfillVerdict(
  { spec }: MysqlSource,
  mysql: Mysql | undefined,
  record: ConfigMap | undefined,
): BackfillReport | undefined {
  if (!spec.backfill) return undefined;
  const { id, tables = spec.tables } = spec.backfill;
  const reported = reportIn(record)?.backfill;
  const isValid =
    reported?.id === id &&
    Object.hasOwn(BACKFILL_REASONS, reported.reason) &&
    typeof reported.message === 'string';
  const report: BackfillReport = isValid
    ? reported
    : { id, reason: 'Running', message: `The backfill ${id} has not begun.` };
  if (!mysql) return report;
  if (report.reason === 'NotPermitted')
    return { ...report, message: `${report.message} ${selectAdvice(mysql, tables)}` };
  return report.reason === 'Running' && isAtRest(mysql)
    ? { ...report, message: `${report.message} It goes on only while the Mysql runs: ${wakeAdvice(mysql)}` }
    : report;
}
