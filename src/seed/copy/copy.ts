/**
 * Copies a server's databases by SQL as of one GTID set, and verifies the rows with checksums. Accounts are
 * copied separately.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { NoSnapshot, startSnapshot } from '../../mysql/checksum/start-consistent-snapshot.ts';
import { CopyFailed, changedDuringCopy, withCopyErrors } from '../../mysql/copy/copy-errors.ts';
import {
  assertSameColumns,
  assertSameNames,
  assertUnchanged,
  createTables,
  describeAllTables,
  exactFloatDefaults,
  raiseAutoIncrementCounters,
  readDefinitions,
} from '../../mysql/copy/copy-table-definitions.ts';
import { createObjects } from '../../mysql/copy/create-stored-objects.ts';
import { readStoredObjects } from '../../mysql/copy/read-stored-objects.ts';
import { Ddl } from '../../mysql/copy/run-ddl.ts';
import { SERVER_SCHEMAS, shownTable } from '../../mysql/sql/catalog.ts';
import { hasFullText } from '../../mysql/sql/parse-show-create-table.ts';
import { shownName } from '../../mysql/sql/quote.ts';
import { abbreviateList } from '../../util/abbreviate-list.ts';
import { countWithNoun } from '../../util/count-with-noun.ts';
import { copyRows, type InexactColumn } from './copy-rows-in-parallel.ts';
import { CopyConnections, type Servers } from './manage-connections.ts';
import { buildIndexes, postponeIndexes } from './postpone-secondary-indexes.ts';
import { type VerifyRange, verifyRange } from './verify-range.ts';

export interface CopyRequest extends Servers {
  /** The schemas to skip in addition to the system schemas. */
  readonly excludedSchemas: readonly string[];
  readonly say: (line: string) => void;
  /** Verifies each copied range. Tests replace it to intervene in the middle of a copy. */
  readonly prove?: VerifyRange;
}

export interface Copied {
  /** The GTID set of the snapshot. */
  readonly executed: string;
  /** The columns in which some value differs from the source, because SQL cannot transfer it exactly. */
  readonly inexact: readonly InexactColumn[];
  /** Warnings for the user, as whole sentences. */
  readonly warnings: readonly string[];
}

/** The number of key ranges that are copied concurrently. */
const WORKERS = 3;
const MAX_NAMED = 8;

/**
 * Copies the databases from the source to the target. Rejects with CopyFailed, the reason of `signal`, or the
 * error of a connect function. After a failure, the target's data must be discarded.
 */
export async function copyDatabases(request: CopyRequest): Promise<Copied> {
  const sessions = new CopyConnections(request);
  try {
    const copied = await sessions.guard(withCopyErrors('copying the databases', copyWith(sessions, request)));
    sessions.end();
    return copied;
  } catch (error) {
    sessions.destroy();
    throw error instanceof NoSnapshot ? new CopyFailed(`on the source, ${error.message}`) : error;
  }
}

async function copyWith(sessions: CopyConnections, request: CopyRequest): Promise<Copied> {
  const { say } = request;
  // The operator's own database is copied too, because the source's writes to it will replicate.
  const excluded = [...SERVER_SCHEMAS, ...request.excludedSchemas];
  const { source, target: session, pairs } = await sessions.open(WORKERS);
  if (pairs.length < WORKERS)
    say(
      `the source allows no more connections: copying ${pairs.length} instead of ${WORKERS} ranges at once`,
    );
  const target = new Ddl(session, say);

  // Do all work that needs no snapshot first, because the source must keep old row versions while a snapshot
  // is open.
  const definitions = await readDefinitions(source, excluded);
  const tables = await describeAllTables(source, definitions);
  say(`creating ${countWithNoun(tables.length, 'table')}`);
  await createTables(target, definitions);
  await assertSameColumns(session, tables);
  const postponed = await postponeIndexes(target, definitions.tables, tables);

  const objects = await readStoredObjects(source, excluded);
  const readers = pairs.map((pair) => pair.source);
  const snapshot = await startSnapshot({ locker: source, readers, systemSchemas: excluded, sleep, say });
  await sessions.keepIdleSessions();
  assertSameNames(definitions, snapshot.tables);
  if (JSON.stringify(await readStoredObjects(source, excluded)) !== JSON.stringify(objects))
    throw changedDuringCopy('views, routines, triggers or events were');
  const withFullText = new Set(
    tables.filter((_, at) => hasFullText(definitions.tables[at]?.statement ?? '')),
  );
  const inexact = await copyRows({
    tables,
    withFullText,
    planner: source,
    pairs,
    prove: request.prove ?? verifyRange,
    say,
  });
  const latest = await readDefinitions(source, excluded);
  assertUnchanged(definitions, latest);
  const defaults = await exactFloatDefaults(source, definitions);
  sessions.leaveSource();

  await buildIndexes(
    target,
    pairs.map((pair) => pair.target),
    postponed,
  );
  await raiseAutoIncrementCounters(target, definitions, latest);
  for (const statement of defaults) await target.create('the default of a FLOAT', statement);
  await createObjects(target, objects, definitions.databases);
  const names = inexact.map(
    ({ schema, table, column }) => `${shownTable({ schema, name: table })}.${shownName(column)}`,
  );
  for (const name of names) say(`values of ${name} differ from the source`);
  return { executed: snapshot.executed, inexact, warnings: names.length > 0 ? [inexactWarning(names)] : [] };
}

function inexactWarning(names: readonly string[]): string {
  return `SQL cannot carry some values exactly, such as decimals and dates inside JSON: they differ in ${abbreviateList(names.slice(0, MAX_NAMED), names.length)}.`;
}
