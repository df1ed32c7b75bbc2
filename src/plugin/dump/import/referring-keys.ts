/**
 * Finds the foreign keys of the server that would reject a table of the dump. A key stays when its parent is
 * dropped, and MySQL checks the new parent against it even with foreign_key_checks off. The CREATE TABLE
 * would then fail, and leave the table dropped.
 */

import { unquoted } from '../../../mysql/sql/lexer.ts';
import { quoteName } from '../../../mysql/sql/quote.ts';
import { type Statement, tableOf } from '../parse/classify-statements.ts';
import { droppedTables, dropsDatabase, type TableName } from '../parse/dropped-tables.ts';
import { IDENTIFIER, pattern } from '../parse/search-outside-quotes.ts';
import { type ForeignKey, mismatchOf, type TableShape } from './match-foreign-key.ts';
import { columnKey, type ServerNames, storedName, tableKey } from './name-keys.ts';
import { programKind } from './rewrite-routine-types-and-engines.ts';

export interface ServerForeignKeys extends ServerNames {
  readonly foreignKeys?: readonly ForeignKey[];
}

const DROPPED_KEY = pattern`\bDROP (?:CONSTRAINT|FOREIGN KEY)\b\s*(${IDENTIFIER})`;
/** Matches the statements after which any key may be gone, or may refer to another table. */
const OPAQUE = /^\s*(CALL|EXECUTE)\b|\bRENAME\b(?!\s+(USER|INDEX|KEY)\b)|;\s*\S/i;

export class ReferringKeys {
  readonly #server: ServerNames;
  /** The server's foreign keys that the statements so far have left as they are. */
  #keys: readonly ForeignKey[];
  /** The parents of those keys that exist at this point of the dump. */
  readonly #parents = new Map<string, TableName>();

  constructor(server: ServerForeignKeys) {
    this.#server = server;
    this.#keys = server.foreignKeys ?? [];
    for (const { parent, hasParent } of this.#keys)
      if (hasParent) this.#parents.set(tableKey(parent, server), parent);
  }

  /** Follows a statement. If it creates a table, returns the keys that the table must match. */
  see(statement: Statement): readonly ForeignKey[] {
    const { kind, sql } = statement;
    if (this.#keys.length === 0 || kind === 'rows' || kind === 'set' || programKind(sql)) return [];
    if (sql.is(OPAQUE)) this.#keys = [];
    else if (kind === 'create table') return this.#create(statement);
    else if (kind === 'alter table') this.#alter(statement);
    else if (dropsDatabase(statement))
      this.#drop(({ database }) => database === storedName(statement.database, this.#server));
    else for (const dropped of droppedTables(statement)) this.#drop(this.#is(dropped));
    return [];
  }

  #create(statement: Statement): readonly ForeignKey[] {
    const key = tableKey(statement, this.#server);
    if (statement.sql.is(/^\s*CREATE\s+TEMPORARY\b/i) || this.#parents.has(key)) return [];
    const isCreated = this.#is(statement);
    const keys = this.#keys.filter(({ parent }) => isCreated(parent));
    if (keys[0]) this.#parents.set(key, keys[0].parent);
    return keys;
  }

  /** Forgets the keys that an ALTER TABLE drops, and those whose columns it may change. */
  #alter(statement: Statement): void {
    const { sql } = statement;
    const isAltered = this.#is(statement);
    const dropped = sql.matches(DROPPED_KEY).map(([, name = '']) => columnKey(unquoted(name)));
    const changesColumns = sql.is(/\b(MODIFY|CHANGE|CONVERT)\b/i);
    this.#keys = this.#keys.filter(
      ({ name, child, parent }) =>
        !(isAltered(child) && (changesColumns || dropped.includes(columnKey(name)))) &&
        !(isAltered(parent) && sql.is(/\bCHANGE\b/i)),
    );
  }

  #drop(isDropped: (name: TableName) => boolean): void {
    this.#keys = this.#keys.filter(({ child }) => !isDropped(child));
    for (const [key, parent] of this.#parents) if (isDropped(parent)) this.#parents.delete(key);
  }

  /** Returns a test of whether one of the server's names is that of the dump's table `name`. */
  #is(name: TableName): (other: TableName) => boolean {
    const [database, table] = [storedName(name.database, this.#server), storedName(name.table, this.#server)];
    return (other) => other.database === database && other.table === table;
  }
}

/** Returns a message for each key that would reject the CREATE TABLE `statement`, whose table has `shape`. */
export function rejectionsOf(
  statement: Statement,
  shape: TableShape,
  keys: readonly ForeignKey[],
): readonly string[] {
  return keys.flatMap((key) => {
    const why = statement.sql.is(/\bPARTITION\s+BY\b/i) ? 'the table is partitioned' : mismatchOf(key, shape);
    if (!why) return [];
    const drop = `ALTER TABLE ${quoteName(key.child.database)}.${quoteName(key.child.table)} DROP FOREIGN KEY ${quoteName(key.name)}`;
    return `the server's foreign key ${key.name} of ${tableOf(key.child)} would reject the dump's ${statement.table}, because ${why}. Import into a new database, change the table in the dump, or first run ${drop}`;
  });
}
