/** Compares the rows of a follower with those of its source, in one session on each. */
import { setTimeout as sleep } from 'node:timers/promises';
import { compareServers, type TableOutcome } from '../../../mysql/checksum/compare-tables.ts';
import { keepOutOfDigests } from '../../../mysql/checksum/prepare-session.ts';
import { ddlCountIn, showDdlCounters } from '../../../mysql/report/ddl-counters.ts';
import {
  excludedSchemasOf,
  PROVIDER_ID,
  providerOf,
} from '../../../mysql/source/cloud-provider-accounts-and-schemas.ts';
import { SYSTEM_SCHEMAS, shownTable } from '../../../mysql/sql/catalog.ts';
import { serverError } from '../../../mysql/sql/classify-errors.ts';
import { QUERY_TIMEOUT_MS, type Queryable } from '../../../mysql/sql/queryable.ts';
import { quoteText } from '../../../mysql/sql/quote.ts';
import { inSession } from '../../../mysql/sql/session.ts';
import type { Finding, RowsPort, RowsRequest } from '../../tasks/follow/io-interface.ts';
import type { PodContext } from '../shared-dependencies.ts';
import type { SourceLogin } from './source-login.ts';

/**
 * The maximum size of the source's response to one statement, enough for the names of about 150,000 tables.
 */
const MAX_RESPONSE_BYTES = 16 << 20;

const DETAILS = {
  rows: 'its rows differ',
  columns: 'its columns differ',
  existence: 'only one side has it',
} as const;

const findingOf = (outcome: TableOutcome): Finding[] =>
  outcome.result === 'equal'
    ? []
    : [
        {
          kind: 'table',
          name: shownTable(outcome.table),
          detail: outcome.result === 'unknown' ? outcome.reason : DETAILS[outcome.in],
          isUnknown: outcome.result === 'unknown',
          table: outcome.table,
        },
      ];

async function estimateRows(db: Queryable): Promise<number> {
  const [[rows] = []] = await db.query(
    `SELECT IFNULL(SUM(TABLE_ROWS), 0) FROM information_schema.TABLES WHERE TABLE_SCHEMA NOT IN (${SYSTEM_SCHEMAS.map(quoteText)})`,
    QUERY_TIMEOUT_MS,
  );
  return Number(rows);
}

async function compare(source: Queryable, own: Queryable, request: RowsRequest): Promise<Finding[]> {
  const { uuid, only, signal, onProgress } = request;
  const [[reached, provider] = []] = await source.query(
    `SELECT @@server_uuid, ${PROVIDER_ID}`,
    QUERY_TIMEOUT_MS,
  );
  if (reached !== uuid) throw new Error('the address of the source leads to more than one server');
  await keepOutOfDigests(own);
  const estimate = only ? 0 : await estimateRows(own);
  const { others } = await compareServers({
    original: { name: 'the source', db: source },
    copies: [{ name: 'the follower', db: own }],
    excludedSchemas: excludedSchemasOf(providerOf(provider)),
    only,
    clock: { now: () => performance.now(), sleep: (duration) => sleep(duration, undefined, { signal }) },
    onProgress: ({ done, tables, rows }) => onProgress(estimate > 0 ? rows / estimate : done / (tables || 1)),
  });
  return others.flatMap(findingOf);
}

export const rowsPort = ({ server }: PodContext, login: SourceLogin): RowsPort => ({
  async compare(request) {
    const { connection, signal } = request;
    const options = {
      ...login(connection),
      signal,
      replyLimit: MAX_RESPONSE_BYTES,
      isLimitPerStatement: true,
    };
    try {
      return await inSession(options, (source) =>
        server.inSession(signal, (own) => compare(source, own, request)),
      );
    } catch (cause) {
      // Report only the error number, because the server's message may quote a row's key.
      const number = serverError(cause);
      throw number === undefined ? cause : new Error(`a query failed with MySQL error ${number}`, { cause });
    }
  },
  ddlCount: () => server.inSession(undefined, async (sql) => ddlCountIn(await sql.rows(showDdlCounters()))),
});
