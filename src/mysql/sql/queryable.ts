/** What code that sends SQL needs of a session. Timeouts are in milliseconds. */

/** Values by column name, each as the server prints it. */
export type Row = Readonly<Record<string, string | null>>;

/** Values by position. Code that the plugin shares selects no NULL: the mysql client prints it like a text. */
export type Rows = readonly (readonly (string | null)[])[];

/** A session with the driver or the mysql client behind it. */
export interface Queryable {
  /** Runs one statement. An error of the server has its number in `errno`. */
  query(sql: string, timeout: number): Promise<Rows>;
}

/**
 * Each method takes one or more statements. It rejects with the server's error (see `serverError`), or with
 * Disconnected; the session is then over.
 */
export interface Sql {
  /** The rows of each statement that returns any kind of table. */
  results(statements: string, timeout?: number): Promise<Row[][]>;
  /** The last of those. */
  rows(statements: string, timeout?: number): Promise<Row[]>;
  /** The first value in them. Undefined: there is no row, or it is NULL. */
  value(statements: string, timeout?: number): Promise<string | undefined>;
}

/** Milliseconds. information_schema is slow with many tables. */
export const QUERY_TIMEOUT = 120_000;

/** Parses a column of type JSON. Undefined when it is NULL. */
export const jsonIn = <T>(value: string | null | undefined): T | undefined =>
  JSON.parse(value ?? 'null') ?? undefined;
