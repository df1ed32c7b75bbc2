/**
 * Reads the size and the non-InnoDB tables of each tenant's database for its status. No query opens a
 * tenant's table, so none waits for a tenant's locks.
 */
import { describeMissingFromBackups, isMissingFromBackups } from '../report/tables-not-backed-up.ts';
import { serverError } from '../sql/classify-errors.ts';
import type { Sql } from '../sql/queryable.ts';
import type { TenantOutcome, TenantRequest } from './tenants-interface.ts';

const SELECT = 'SELECT /*+ MAX_EXECUTION_TIME(1000) */';
const SIZES = `${SELECT} database_name AS db, SUM(clustered_index_size + sum_of_other_index_sizes) * @@innodb_page_size AS bytes
  FROM mysql.innodb_table_stats GROUP BY 1`;
/**
 * Selects the tables of engines that backups may not cover. The limit keeps the reply small, and the order
 * lists one table of each database before a second of any.
 */
const OTHER_ENGINES = `${SELECT} TABLE_SCHEMA AS db, TABLE_NAME AS name, ENGINE AS engine FROM information_schema.TABLES
  WHERE ENGINE NOT IN ('InnoDB', 'MEMORY', 'PERFORMANCE_SCHEMA')
  ORDER BY ROW_NUMBER() OVER (PARTITION BY TABLE_SCHEMA ORDER BY TABLE_NAME), TABLE_SCHEMA LIMIT 2000`;

type Outcomes = ReadonlyMap<string, TenantOutcome>;

/**
 * Adds each database's size, and a warning about tables that backups lack, to the outcomes. After a server
 * error, such as a timeout, it returns them unchanged.
 */
export async function withTableStats(
  server: Pick<Sql, 'rows'>,
  requests: readonly TenantRequest[],
  outcomes: Outcomes,
): Promise<Outcomes> {
  try {
    const [settings] = await server.rows('SELECT @@lower_case_table_names AS folds');
    const sizes = new Map((await server.rows(SIZES)).map(({ db, bytes }) => [db, Number(bytes)]));
    const others = Map.groupBy(await server.rows(OTHER_ENGINES), ({ db }) => db);
    const described = new Map(outcomes);
    for (const { id, database } of requests) {
      const outcome = outcomes.get(id);
      // Skip a request without a working user, because the database of that name may belong to another
      // tenant.
      if (!outcome?.users.length) continue;
      const schema = settings?.folds === '1' ? database.toLowerCase() : database;
      const leftOut = (others.get(schema) ?? [])
        .map(({ name, engine }) => ({ schema, name: String(name), engine: String(engine) }))
        .filter(isMissingFromBackups);
      const warnings = [
        ...(outcome.warnings ?? []),
        ...(leftOut.length > 0 ? [`${describeMissingFromBackups(leftOut)}.`] : []),
      ];
      described.set(id, { ...outcome, warnings, bytes: sizes.get(schema) ?? 0 });
    }
    return described;
  } catch (error) {
    if (serverError(error) === undefined) throw error;
    return outcomes;
  }
}
