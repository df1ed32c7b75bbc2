/** Copies the databases of a server as they were at one GTID set, and proves that the rows are equal. Accounts are not part of it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { NoSnapshot, startSnapshot } from '../../mysql/checksum/snapshot.ts';
import { SERVER_SCHEMAS, shownTable } from '../../mysql/sql/catalog.ts';
import { hasFullText } from '../../mysql/sql/create-table.ts';
import { shownName } from '../../mysql/sql/quote.ts';
import { andMore } from '../../util/and-more.ts';
import { createObjects } from './create-objects.ts';
import { Ddl } from './ddl.ts';
import { CopyFailed, changedDuringCopy, during } from './failure.ts';
import { buildIndexes, postponeIndexes } from './indexes.ts';
import { type Prove, prove } from './proof.ts';
import { copyRows, type InexactColumn } from './rows.ts';
import { type Servers, Sessions } from './sessions.ts';
import { readStoredObjects } from './stored-objects.ts';
import {
  assertSameColumns,
  assertSameNames,
  assertUnchanged,
  createTables,
  describeAll,
  exactFloatDefaults,
  raiseCounters,
  readDefinitions,
} from './tables.ts';

export interface CopyRequest extends Servers {
  /** In addition to the system schemas. */
  readonly excludedSchemas: readonly string[];
  readonly say: (line: string) => void;
  /** Tests replace it to act in the middle of a copy. */
  readonly prove?: Prove;
}

export interface Copied {
  /** The GTID set of the snapshot. */
  readonly executed: string;
  /** Where a value differs, as SQL cannot carry it. */
  readonly inexact: readonly InexactColumn[];
  /** Sentences for the user. */
  readonly notes: readonly string[];
}

/** Ranges at once. */
const WORKERS = 3;
const MOST_NAMED = 8;

/** Rejects with CopyFailed, with the reason of `signal`, or with the error of a connect function. The target is of no use then. */
export async function copyDatabases(request: CopyRequest): Promise<Copied> {
  const sessions = new Sessions(request);
  try {
    const copied = await sessions.guard(during('copying the databases', copyWith(sessions, request)));
    sessions.end();
    return copied;
  } catch (error) {
    sessions.destroy();
    throw error instanceof NoSnapshot ? new CopyFailed(`on the source, ${error.message}`) : error;
  }
}

async function copyWith(sessions: Sessions, request: CopyRequest): Promise<Copied> {
  const { say } = request;
  // the operator's own database is copied too, as the source's writes to it replicate
  const excluded = [...SERVER_SCHEMAS, ...request.excludedSchemas];
  const { source, target: session, pairs } = await sessions.open(WORKERS);
  if (pairs.length < WORKERS)
    say(
      `the source allows no more connections: copying ${pairs.length} instead of ${WORKERS} ranges at once`,
    );
  const target = new Ddl(session, say);

  // all that takes no snapshot comes first: the source keeps old versions of its rows for as long as there is one
  const definitions = await readDefinitions(source, excluded);
  const tables = await describeAll(source, definitions);
  say(`creating ${tables.length} tables`);
  await createTables(target, definitions);
  await assertSameColumns(session, tables);
  const postponed = await postponeIndexes(target, definitions.tables, tables);

  const objects = await readStoredObjects(source, excluded);
  const readers = pairs.map((pair) => pair.source);
  const snapshot = await startSnapshot({ locker: source, readers, systemSchemas: excluded, sleep, say });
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
    prove: request.prove ?? prove,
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
  await raiseCounters(target, definitions, latest);
  for (const statement of defaults) await target.create('the default of a FLOAT', statement);
  await createObjects(target, objects, definitions.databases);
  const names = inexact.map(
    ({ schema, table, column }) => `${shownTable({ schema, name: table })}.${shownName(column)}`,
  );
  for (const name of names) say(`values of ${name} differ from the source`);
  return { executed: snapshot.executed, inexact, notes: names.length > 0 ? [inexactNote(names)] : [] };
}

function inexactNote(names: readonly string[]): string {
  return `SQL cannot carry some values exactly, such as decimals and dates inside JSON: they differ in ${andMore(names.slice(0, MOST_NAMED), names.length)}.`;
}
