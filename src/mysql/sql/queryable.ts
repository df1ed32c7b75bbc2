/** The session interfaces on which code that sends SQL depends. Timeouts are in milliseconds. */

/** A result row: the values by column name, each as the server's text. */
export type Row = Readonly<Record<string, string | null>>;

/**
 * Result rows as arrays of values. Code that is shared with the kubectl plugin must not select NULL, because
 * the mysql client prints it like a string.
 */
export type Rows = readonly (readonly (string | null)[])[];

/** A session that is backed by either the mysql2 driver or the mysql command-line client. */
export interface Queryable {
  /** Runs one statement. An error of the server has its number in `errno`. */
  query(sql: string, timeout: number): Promise<Rows>;
}

/**
 * A session whose methods each run one or more statements. They reject with the server's error (see
 * `serverError`), or with Disconnected, after which the session is unusable.
 */
export interface Sql {
  /** Returns the rows of each statement that has a result set. */
  results(statements: string, timeout?: number): Promise<Row[][]>;
  /** Returns the rows of the last result set. */
  rows(statements: string, timeout?: number): Promise<Row[]>;
  /** Returns the first value of the last result set, or undefined if there is no row or the value is NULL. */
  value(statements: string, timeout?: number): Promise<string | undefined>;
}

/** The usual timeout of a query. It is long because information_schema is slow with many tables. */
export const QUERY_TIMEOUT_MS = 120_000;

/** Parses a column of type JSON. Undefined when it is NULL. */
export const jsonIn = <T>(value: string | null | undefined): T | undefined =>
  JSON.parse(value ?? 'null') ?? undefined;
