/** How far spec.initSql is, as the primary's agent publishes it (src/mysql/scripts/init-sql.sh). */
import type { MysqlStatus } from '../../api/mysql.ts';
import { INIT_SQL_VOLUME } from '../desired/init-sql.ts';
import type { Observed } from '../observe/observed.ts';
import type { MemberView } from './member-view.ts';

const STEPS = [
  'waiting',
  'running',
  'missing',
  'misnamed',
  'unreadable',
  'unlogged',
  'failed',
  'completed',
  'skipped',
] as const;

export interface InitSql {
  readonly step: (typeof STEPS)[number];
  readonly file: string;
  /** The line of an unlogged file, or the error of a failed one. Empty when the file was interrupted. */
  readonly detail: string;
}

/** Undefined: the spec has none, or no agent can tell, as on a read-only primary. */
export function initSqlOf(
  { mysql: { spec, status } }: Observed,
  primary: MemberView | undefined,
  readOnly: boolean,
): InitSql | undefined {
  if (!spec.initSql) return undefined;
  const agent = primary?.answer?.agent;
  // the status bridges the seconds in which a new primary has not looked yet
  const [word, file = '', ...detail] = (agent?.init_sql || status?.initSql?.toLowerCase() || '').split(' ');
  const step = STEPS.find((one) => one === word);
  if (step) return { step, file, detail: detail.join(' ') };
  const isMounted = primary?.pod?.spec?.volumes?.some(({ name }) => name === INIT_SQL_VOLUME);
  return isMounted && !readOnly ? { step: 'waiting', file: '', detail: '' } : undefined;
}

export function initSqlStatus(initSql: InitSql | undefined): Pick<MysqlStatus, 'initSql'> {
  if (initSql?.step === 'completed') return { initSql: 'Completed' };
  return initSql?.step === 'skipped' ? { initSql: 'Skipped' } : {};
}
