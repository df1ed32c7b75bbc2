/**
 * Builds the query that says whether a rewritten transaction is exact. That depends on the schema at its
 * place in the log, which only the server that replays it knows.
 */
import type { TableMap } from '../binlog/row-images.ts';
import { quoteBytes } from '../sql/quote.ts';

/** One value for a table's two names, which compares byte by byte. */
const nameOf = (schema: string, table: string): string =>
  `CAST(CONCAT(${schema}, x'00', ${table}) AS BINARY)`;
const literalOf = ({ database, table }: TableMap): string => quoteBytes(`${database}\0${table}`);

/**
 * Defines `fk`, with a row for each column of each foreign key. DISTINCT makes the server read each view
 * once, because a direct join of the two takes seconds for a few dozen keys.
 */
const FOREIGN_KEYS = `key_columns AS (SELECT DISTINCT ${nameOf('CONSTRAINT_SCHEMA', 'CONSTRAINT_NAME')} AS id,
    ${nameOf('TABLE_SCHEMA', 'TABLE_NAME')} AS child, CAST(LOWER(COLUMN_NAME) AS BINARY) AS own,
    ${nameOf('REFERENCED_TABLE_SCHEMA', 'REFERENCED_TABLE_NAME')} AS parent,
    CAST(LOWER(REFERENCED_COLUMN_NAME) AS BINARY) AS referenced
    FROM information_schema.KEY_COLUMN_USAGE WHERE REFERENCED_TABLE_NAME IS NOT NULL),
  rules AS (SELECT DISTINCT ${nameOf('CONSTRAINT_SCHEMA', 'CONSTRAINT_NAME')} AS id,
    DELETE_RULE = 'SET NULL' AS sets_null, UPDATE_RULE IN ('CASCADE', 'SET NULL') AS follows_update
    FROM information_schema.REFERENTIAL_CONSTRAINTS),
  fk AS (SELECT DISTINCT * FROM key_columns JOIN rules USING (id))`;

export class Precondition {
  readonly #keyed = new Set<string>();
  readonly #reordered = new Set<string>();
  #hasUpdates = false;

  /** Requires that no two rows of the table can be equal. */
  requireKey(table: TableMap): void {
    this.#keyed.add(literalOf(table));
  }

  /**
   * Requires that the cascades from the table give the same rows in any order. They do, unless one foreign
   * key changes a column by which another finds its rows.
   */
  requireAnyOrder(table: TableMap, isUpdated: boolean): void {
    this.#reordered.add(literalOf(table));
    this.#hasUpdates ||= isUpdated;
  }

  /** A query on one line, whose result is 1 if all requirements are met. */
  get query(): string {
    const keyed = [...this.#keyed].map(
      (table) => `EXISTS (SELECT 1 FROM information_schema.COLUMNS
        WHERE COLUMN_KEY = 'PRI' AND ${nameOf('TABLE_SCHEMA', 'TABLE_NAME')} = ${table})`,
    );
    const conditions = this.#reordered.size > 0 ? [...keyed, this.#anyOrder()] : keyed;
    return `SELECT ${conditions.join(' AND ') || 1}`.replace(/\n */g, ' ');
  }

  #anyOrder(): string {
    return `NOT EXISTS (WITH RECURSIVE ${FOREIGN_KEYS},
      reached AS (SELECT parent AS name FROM fk WHERE parent IN (${[...this.#reordered].join(', ')})
        UNION SELECT child FROM fk JOIN reached ON parent = name)
      SELECT 1 FROM reached JOIN fk AS a ON a.parent = name JOIN fk AS b
      WHERE (a.sets_null AND b.child = a.child AND b.own = a.own AND b.parent <> a.parent)
        OR ((a.sets_null${this.#hasUpdates ? ' OR a.follows_update' : ''}) AND b.parent = a.child AND b.referenced = a.own))`;
  }
}
