/** What an application is given, and what the tests ask of it. */
import { sqlAs } from '../mysqld/support/pod.ts';

/** A declared database and its owner, through the primary Service. */
export interface Database {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
  readonly database: string;
}

export interface Application {
  /** Also that of its database and user. */
  readonly name: string;
  readonly skip: string | false;
  /** Makes its first schema, and writes and reads rows. */
  install(database: Database): Promise<void>;
  /** Finds what `install` has left, changes the schema and writes again. */
  resume(database: Database): Promise<void>;
}

/** Runs the statements in one session, and returns the rows of the last. */
export const sql = (
  { user, password, port, database }: Database,
  ...statements: readonly string[]
): Promise<Record<string, unknown>[]> => sqlAs(user, password, port, [`USE ${database}`, ...statements]);
