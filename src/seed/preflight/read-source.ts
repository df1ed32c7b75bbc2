/**
 * Reads the facts about the source for the preflight. It writes nothing there, and needs only the privileges
 * that the preflight checks.
 */

import type { Difference } from '../../mysql/agent-protocol/follower-difference-type.ts';
import { canUpgradePastMd5, findHashingInTables } from '../../mysql/components/classic-hashing.ts';
import { ACCOUNTS_QUERY, parseAccounts } from '../../mysql/source/accounts-query.ts';
import {
  excludedSchemasOf,
  PROVIDER_ACCOUNTS,
  PROVIDER_ID,
  providerOf,
  USER_ACCOUNTS,
} from '../../mysql/source/cloud-provider-accounts-and-schemas.ts';
import { differingAccounts } from '../../mysql/source/compare-accounts.ts';
import { logStatusOf, releaseOf } from '../../mysql/source/version-compatibility.ts';
import { serverError } from '../../mysql/sql/classify-errors.ts';
import type { Queryable } from '../../mysql/sql/queryable.ts';
import { quoteText } from '../../mysql/sql/quote.ts';
import { messageOf } from '../../util/error-message.ts';
import { type SourceFacts, type ValueOrFailure, type Variables, valueIn } from './checks/input-types.ts';
import { parseGrants } from './checks/parse-show-grants.ts';
import {
  readDataBytes,
  readHeartbeats,
  readKeyless,
  readOtherEngines,
  readStaleViews,
  readTablesIn,
} from './find-problem-tables.ts';
import { readOmittedObjects } from './read-omitted-objects.ts';
import {
  hasPlugin,
  hasRows,
  readSettings,
  readTimeZoneSamples,
  textRows,
} from './read-source-and-target-settings.ts';

export function describeError(error: unknown): string {
  const code = serverError(error);
  const text = messageOf(error);
  return code === undefined ? text : `error ${code}: ${text}`;
}

const attempt = <Value>(reading: Promise<Value>): Promise<ValueOrFailure<Value>> =>
  reading.then(
    (value) => ({ value }),
    (error: unknown) => ({ failure: describeError(error) }),
  );

const column = async (db: Queryable, sql: string): Promise<string[]> =>
  (await textRows(db, sql)).map(([value = '']) => value);

async function readGrantee(db: Queryable): Promise<string> {
  const [account = ''] = await column(db, 'SELECT CURRENT_USER()');
  const at = account.lastIndexOf('@');
  return `${quoteText(account.slice(0, at))}@${quoteText(account.slice(at + 1))}`;
}

const readNativeAccounts = (db: Queryable): Promise<string[]> =>
  column(
    db,
    `SELECT CONCAT(user, '@', host) FROM mysql.user
      WHERE plugin = 'mysql_native_password' AND authentication_string <> '' AND ${USER_ACCOUNTS} ORDER BY 1`,
  );

async function readLoginDifferences(db: Queryable, variables: Variables): Promise<Difference[]> {
  const accounts = parseAccounts(await column(db, ACCOUNTS_QUERY));
  return differingAccounts(accounts, accounts, variables.get('skip_name_resolve') !== 'ON');
}

/**
 * Returns Amazon RDS's binlog retention in hours. It reads the table, because mysql.rds_show_configuration
 * needs EXECUTE.
 */
async function readRdsRetention(db: Queryable): Promise<number | undefined> {
  const [hours] = await column(
    db,
    "SELECT value FROM mysql.rds_configuration WHERE name = 'binlog retention hours'",
  );
  return hours ? Number(hours) : undefined;
}

async function readLogFilters(db: Queryable, version: string): Promise<boolean> {
  const [[, , only, ignored] = []] = await textRows(db, logStatusOf(version));
  return Boolean(only || ignored);
}

/**
 * Reads all facts about the source, and records a failed query in its fact. Rejects only if not even the
 * account and its grants can be read.
 */
export async function readSource(db: Queryable, variables: Variables): Promise<SourceFacts> {
  const version = releaseOf(variables.get('version') ?? '');
  await textRows(db, 'SET sql_quote_show_create = ON');
  const grants = parseGrants(await column(db, 'SHOW GRANTS'));
  const provider = await attempt(column(db, `SELECT ${PROVIDER_ID}`).then(([id]) => providerOf(id)));
  const known = valueIn(provider);
  const excluded = excludedSchemasOf(known);
  return {
    version,
    variables,
    grants,
    provider,
    grantee: await readGrantee(db),
    schemas: await attempt(
      column(db, 'SHOW DATABASES').then((all) => all.filter((one) => !excluded.includes(one))),
    ),
    isReplica: await attempt(
      hasRows(db, 'SELECT 1 FROM performance_schema.replication_connection_configuration'),
    ),
    filtersLog: await attempt(readLogFilters(db, version)),
    rdsRetentionHours: known?.id === 'rds' ? await attempt(readRdsRetention(db)) : { value: undefined },
    clocks: await attempt(readTimeZoneSamples(db)),
    nativeAccounts: await attempt(readNativeAccounts(db)),
    shutOut: await attempt(readLoginDifferences(db, variables)),
    settings: await attempt(readSettings(db)),
    providerAccounts: await attempt(
      column(db, `SELECT DISTINCT user FROM mysql.user WHERE ${PROVIDER_ACCOUNTS} ORDER BY 1`),
    ),
    hasClonePlugin: await attempt(hasPlugin(db, 'clone')),
    otherEngines: await attempt(readOtherEngines(db, excluded)),
    keyless: await attempt(readKeyless(db, excluded)),
    staleViews: await attempt(readStaleViews(db, excluded)),
    hashingUses: canUpgradePastMd5(version)
      ? await attempt(findHashingInTables((query) => textRows(db, query)))
      : { value: [] },
    heartbeats: await attempt(readHeartbeats(db)),
    providerTables: await attempt(readTablesIn(db, known?.schemas ?? [])),
    leftOut: await attempt(readOmittedObjects(db, known)),
    // Read the size last, because the query may open every table, and a timeout ends the session.
    dataBytes: await attempt(readDataBytes(db, excluded)),
  };
}
