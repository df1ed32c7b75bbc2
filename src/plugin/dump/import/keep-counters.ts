/**
 * Keeps an import from lowering the AUTO_INCREMENT counter of a table that it replaces. A lower counter would
 * give a new row the ID of a lost one, and with it the rows of other tables that refer to that ID.
 */

import { type Statement, tableOf } from '../parse/classify-statements.ts';
import { droppedTables, dropsDatabase, type TableName } from '../parse/dropped-tables.ts';
import type { ImportMessages } from './collect-messages.ts';
import { counterColumnOf, counterSetBy, largestValueOf, withCounter } from './counter-clauses.ts';
import { type ServerNames, storedName, tableKey } from './name-keys.ts';
import { type CounterStore, quoteTable, type SavedCounter } from './stored-counters.ts';

/** Sends statements in the session that runs the dump. */
export interface DumpSession {
  send(sql: string, statement: Statement): Promise<void>;
  /** Waits until the server has executed everything that was sent. */
  drain(): Promise<void>;
}

interface KeptCounter extends SavedCounter {
  /** The line of the dump that resets the counter. */
  readonly line: number;
}

const truncates = ({ kind, sql }: Statement): boolean => kind === 'other' && sql.is(/^\s*TRUNCATE\b/i);
const defines = ({ kind, sql }: Statement): boolean =>
  kind === 'alter table' || (kind === 'create table' && !sql.is(/^\s*CREATE\s+TEMPORARY\b/i));

export class CounterKeeper {
  readonly #store: CounterStore;
  readonly #server: ServerNames;
  /** The server's tables with a counter that the dump has not reset so far. */
  readonly #untouched = new Map<string, TableName>();
  /** The counters that earlier, unfinished imports have saved. */
  readonly #inherited = new Map<string, SavedCounter>();
  /** The counters that the tables must have at least. */
  readonly #kept = new Map<string, KeptCounter>();
  /** The counters that the dump would have left lower. */
  readonly #raised = new Set<KeptCounter>();
  /** True while the dump holds table locks or chooses GTIDs, which a LOCK TABLES of ours would disturb. */
  readonly #dumpHas = { locks: false, gtids: false };

  private constructor(store: CounterStore, server: ServerNames) {
    this.#store = store;
    this.#server = server;
  }

  /** Each pass through the dump needs its own keeper. */
  static async create(store: CounterStore, server: ServerNames): Promise<CounterKeeper> {
    const keeper = new CounterKeeper(store, server);
    for (const name of await store.tables()) keeper.#untouched.set(tableKey(name, server), name);
    for (const saved of await store.saved()) keeper.#inherited.set(tableKey(saved, server), saved);
    return keeper;
  }

  /** Follows a statement of the dry run, and returns the reasons to refuse it. It writes nothing. */
  async check(statement: Statement): Promise<readonly string[]> {
    await this.#keep(this.#resetBy(statement), statement);
    const kept = defines(statement) && this.#keptFor(statement);
    const column = kept && counterColumnOf(statement);
    if (!column || kept.next <= largestValueOf(column)) return [];
    return [
      `the AUTO_INCREMENT counter of ${tableOf(statement)} is at ${kept.next}, which does not fit the type ${column.type} that the dump gives the column ${column.name}. A lower counter would reuse IDs: widen the column in the dump, or import into a new database`,
    ];
  }

  /**
   * Runs a statement through `send`, after saving the counters that it resets. If `isDeferred`, the table's
   * counter is left for `restore`.
   */
  async run(
    statement: Statement,
    isDeferred: boolean,
    session: DumpSession,
    send: (statement: Statement) => Promise<void>,
  ): Promise<void> {
    this.#followSession(statement);
    const hasLocked = await this.#save(statement, session);
    const isReset = defines(statement) || truncates(statement);
    const kept = isReset ? this.#keptFor(statement) : undefined;
    if (!kept || isDeferred || this.#dumpHas.gtids) await send(statement);
    else if (truncates(statement)) {
      await send(statement);
      await session.send(`ALTER TABLE ${quoteTable(statement)} AUTO_INCREMENT = ${kept.next}`, statement);
      this.#raised.add(kept);
    } else {
      const sql = withCounter(statement, kept.next);
      await send({ ...statement, sql });
      if (sql.text !== statement.sql.text) this.#raised.add(kept);
    }
    if (hasLocked) await session.send('UNLOCK TABLES', statement);
  }

  /**
   * Raises the counters that are still too low, and deletes the saved ones of the tables that exist. The
   * dump's session must have released its locks.
   */
  async restore(): Promise<void> {
    const restored: KeptCounter[] = [];
    for (const kept of this.#kept.values()) {
      const next = await this.#store.read(kept);
      if (next === undefined) continue;
      restored.push(kept);
      if (next >= kept.next) continue;
      await this.#store.raise(kept);
      this.#raised.add(kept);
    }
    await this.#store.forget(restored);
  }

  /** Ends a complete import: restores the counters, reports them, and deletes the saved ones. */
  async finish(messages: ImportMessages): Promise<void> {
    await this.restore();
    await this.#store.forget([...this.#kept.values()]);
    for (const { line } of this.#raised)
      messages.add(
        'kept the AUTO_INCREMENT counter of the replaced table, so that no ID is used twice',
        line,
      );
  }

  /**
   * Saves the counters that a statement resets, and returns true if it has locked their tables. The lock
   * keeps clients from taking further IDs between the reading and the statement.
   */
  async #save(statement: Statement, session: DumpSession): Promise<boolean> {
    const tables = this.#resetBy(statement);
    if (tables.length === 0) return false;
    await session.drain();
    await this.#store.prepare();
    const lock = await this.#lockFor(statement);
    if (lock) {
      await session.send(lock, statement);
      await session.drain();
    }
    await this.#store.save(await this.#keep(tables, statement));
    return lock !== undefined;
  }

  /** Returns the LOCK TABLES under which the statement can run, if there is one. */
  async #lockFor(statement: Statement): Promise<string | undefined> {
    const names = truncates(statement) ? [statement] : droppedTables(statement);
    if (names.length === 0 || this.#dumpHas.locks || this.#dumpHas.gtids || statement.sql.is(/;/))
      return undefined;
    // Every table that the statement names must be locked, and so must exist.
    for (const name of names)
      if ((await this.#store.read(this.#stored(name))) === undefined) return undefined;
    return `LOCK TABLES ${names.map((name) => `${quoteTable(name)} WRITE`)}`;
  }

  /** Returns the untouched tables whose counters the statement may lower. */
  #resetBy(statement: Statement): readonly TableName[] {
    if (dropsDatabase(statement)) {
      const dropped = storedName(statement.database, this.#server);
      return [...this.#untouched.values()].filter(({ database }) => database === dropped);
    }
    const isSet =
      statement.kind === 'alter table' &&
      (counterSetBy(statement) !== undefined || statement.sql.is(/\bTRUNCATE\s+PARTITION\b/i));
    const names = isSet || truncates(statement) ? [statement] : droppedTables(statement);
    return names.flatMap((name) => this.#untouched.get(tableKey(name, this.#server)) ?? []);
  }

  /** Reads and keeps the counters of untouched tables, and returns those that have been used. */
  async #keep(tables: readonly TableName[], { line }: Statement): Promise<readonly SavedCounter[]> {
    const counters = await Promise.all(tables.map((name) => this.#store.read(name)));
    return tables.flatMap((name, index) => {
      const key = tableKey(name, this.#server);
      const [live, saved] = [counters[index] ?? 1n, this.#inherited.get(key)?.next ?? 1n];
      const counter = { ...name, next: live > saved ? live : saved, line };
      this.#untouched.delete(key);
      if (counter.next === 1n) return [];
      this.#kept.set(key, counter);
      return [counter];
    });
  }

  /** Returns the counter to keep for the statement's table, which may be one that an earlier import saved. */
  #keptFor(statement: Statement): KeptCounter | undefined {
    const key = tableKey(statement, this.#server);
    const inherited = this.#inherited.get(key);
    if (inherited && !this.#kept.has(key)) this.#kept.set(key, { ...inherited, line: statement.line });
    return this.#kept.get(key);
  }

  #stored({ database, table }: TableName): TableName {
    return { database: storedName(database, this.#server), table: storedName(table, this.#server) };
  }

  #followSession({ kind, sql }: Statement): void {
    if (kind === 'set' && sql.is(/\bGTID_NEXT\b/i)) this.#dumpHas.gtids = true;
    if (kind !== 'other') return;
    if (sql.is(/^\s*LOCK\s+TABLE/i)) this.#dumpHas.locks = true;
    else if (sql.is(/^\s*(UNLOCK\s+TABLE|BEGIN\b|START\s+TRANSACTION\b)/i)) this.#dumpHas.locks = false;
  }
}
