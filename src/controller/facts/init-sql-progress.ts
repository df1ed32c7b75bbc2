/**
 * Derives the progress of `spec.initSql` from what the primary's agent publishes (src/agent/tasks/init-sql).
 */
import type { MysqlStatus } from '../../api/mysql.ts';
import { readValue } from '../../mysql/agent-protocol/agent-published-values.ts';
import {
  type InitSqlProgress,
  initSqlProgress,
  progressAt,
} from '../../mysql/agent-protocol/init-sql-progress-codec.ts';
import { INIT_SQL_VOLUME } from '../desired/init-sql-volume.ts';
import type { Observed } from '../observe/observed.ts';
import type { MemberView } from './member-view.ts';

/**
 * Returns the progress of `spec.initSql`. Undefined if the spec has none, or if no agent can report it, as on
 * a read-only primary.
 */
export function initSqlOf(
  { mysql: { spec, status } }: Observed,
  primary: MemberView | undefined,
  readOnly: boolean,
): InitSqlProgress | undefined {
  if (!spec.initSql) return undefined;
  // Fall back on the status during the seconds in which a new primary's agent has not checked yet.
  const progress =
    readValue(primary?.report?.agent, 'init_sql') ??
    (status?.initSql && initSqlProgress.read(status.initSql.toLowerCase()));
  if (progress) return progress;
  const isMounted = primary?.pod?.spec?.volumes?.some(({ name }) => name === INIT_SQL_VOLUME);
  return isMounted && !readOnly ? progressAt('waiting') : undefined;
}

export function initSqlStatus(initSql: InitSqlProgress | undefined): Pick<MysqlStatus, 'initSql'> {
  if (initSql?.step === 'completed') return { initSql: 'Completed' };
  return initSql?.step === 'skipped' ? { initSql: 'Skipped' } : {};
}
