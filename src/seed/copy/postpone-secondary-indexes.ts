/**
 * Postpones the secondary indexes of large tables until the rows are loaded, because a sorted build is much
 * faster than row-by-row inserts. A trial on the empty table first checks that dropping and adding the
 * indexes gives the same definition.
 */

import { asCopyFailure, CopyFailed, isRefusal, withCopyErrors } from '../../mysql/copy/copy-errors.ts';
import { createTable, showCreate, type TableDefinition } from '../../mysql/copy/copy-table-definitions.ts';
import { type Bytes, bytesOf, type CopySession } from '../../mysql/copy/raw-bytes-session.ts';
import type { Ddl } from '../../mysql/copy/run-ddl.ts';
import { quoteTable, shownTable, type Table } from '../../mysql/sql/catalog.ts';
import {
  foreignKeysOf,
  type KeyDefinition,
  keysOf,
  withoutAutoIncrement,
} from '../../mysql/sql/parse-show-create-table.ts';

/**
 * The minimum number of rows for which indexes are postponed. For smaller tables, the extra statements cost
 * more than they save.
 */
const MIN_ROWS = 20_000;

export interface Postponed {
  readonly table: TableDefinition;
  /** The target's SHOW CREATE TABLE output before any index was dropped. */
  readonly whole: Bytes;
  readonly keys: readonly KeyDefinition[];
  /** The estimated number of entries in all postponed indexes of the table. */
  readonly entries: number;
  /** The table's foreign keys, which are postponed too because they need their indexes. */
  readonly foreignKeys: readonly KeyDefinition[];
}

export async function postponeIndexes(
  target: Ddl,
  definitions: readonly TableDefinition[],
  tables: readonly Table[],
): Promise<Postponed[]> {
  const postponed: Postponed[] = [];
  for (const [at, table] of definitions.entries()) {
    const described = tables[at];
    const plan = described && described.rows >= MIN_ROWS && (await postpone(target, table, described));
    if (plan) postponed.push(plan);
  }
  return postponed;
}

/**
 * Drops the table's secondary indexes if they can be added back identically, and returns what was dropped.
 * Unique keys stay if one may be needed to split the table into ranges, or by a foreign key.
 */
async function postpone(target: Ddl, table: TableDefinition, { rows, key }: Table) {
  const { session } = target;
  const whole = await showCreate(session, table);
  const all = keysOf(whole);
  const plain = all.filter(({ isUnique }) => !isUnique);
  for (const keys of key?.index === 'PRIMARY' && plain.length < all.length ? [all, plain] : [plain]) {
    if (keys.length === 0) continue;
    const plan: Postponed = {
      table,
      whole,
      keys,
      entries: rows * keys.length,
      foreignKeys: foreignKeysOf(whole),
    };
    await target.use(table.schema);
    if (await comesBackTheSame(session, plan)) {
      await drop(session, plan);
      return plan;
    }
    await session.query(`DROP TABLE ${quoteTable(table)}`);
    await createTable(target, table);
  }
  return undefined;
}

async function comesBackTheSame(session: CopySession, plan: Postponed): Promise<boolean> {
  try {
    await drop(session, plan);
    await add(session, plan, plan.keys);
    await add(session, plan, plan.foreignKeys);
    return await isWhole(session, plan);
  } catch (error) {
    if (isRefusal(error)) return false;
    throw error;
  }
}

/** Adds the postponed indexes and foreign keys. Each session in `builders` works on one table at a time. */
export async function buildIndexes(
  target: Ddl,
  builders: readonly CopySession[],
  postponed: readonly Postponed[],
): Promise<void> {
  const { session } = target;
  const what = ({ table }: Postponed): string => `building the indexes of ${shownTable(table)}`;
  const queue = postponed.toSorted((a, b) => b.entries - a.entries).values();
  const refused: Postponed[] = [];
  const build = async (builder: CopySession): Promise<void> => {
    for (const plan of queue) {
      target.say(what(plan));
      await add(builder, plan, plan.keys).catch((error: unknown) => {
        if (!isRefusal(error)) throw asCopyFailure(error, what(plan));
        refused.push(plan);
      });
    }
  };
  await Promise.all(builders.map(build));
  // Retry failed builds one at a time. In parallel, related tables may deadlock, and the sort files may not
  // fit on the volume.
  for (const plan of refused) await withCopyErrors(what(plan), add(session, plan, plan.keys));
  for (const plan of postponed) {
    const name = shownTable(plan.table);
    await target.use(plan.table.schema);
    await withCopyErrors(`adding the foreign keys of ${name}`, add(session, plan, plan.foreignKeys));
    if (!(await isWhole(session, plan)))
      throw new CopyFailed(`the keys of ${name} come out differently here`);
  }
}

const isWhole = async (session: CopySession, { table, whole }: Postponed): Promise<boolean> =>
  withoutAutoIncrement(await showCreate(session, table)) === withoutAutoIncrement(whole);

async function drop(session: CopySession, plan: Postponed): Promise<void> {
  const clauses = (kind: string, items: readonly KeyDefinition[]) =>
    items.map(({ name }) => `DROP ${kind} ${name}`);
  await alter(session, plan, clauses('FOREIGN KEY', plan.foreignKeys));
  await alter(session, plan, clauses('KEY', plan.keys));
}

const add = (session: CopySession, plan: Postponed, items: readonly KeyDefinition[]): Promise<void> =>
  alter(
    session,
    plan,
    items.map(({ definition }) => `ADD ${definition}`),
  );

/** Runs ALTER TABLE with ALGORITHM = INPLACE. A table copy would rewrite rows that were already verified. */
async function alter(session: CopySession, { table }: Postponed, clauses: readonly Bytes[]): Promise<void> {
  if (clauses.length === 0) return;
  await session.execute(
    `ALTER TABLE ${bytesOf(quoteTable(table))} ${clauses.join(', ')}, ALGORITHM = INPLACE, LOCK = EXCLUSIVE`,
  );
}
