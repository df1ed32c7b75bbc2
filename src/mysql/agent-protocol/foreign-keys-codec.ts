/** Defines the value in which the agent publishes its server's kind of foreign keys, from MySQL 9.6 on. */
import { json } from './agent-value-codecs.ts';

export interface ForeignKeys {
  /** The running value of innodb_native_foreign_keys. */
  readonly native: boolean;
  /** The first `MAX_CHILD_TABLES` tables that have a foreign key. Empty with InnoDB's own keys. */
  readonly children: readonly string[];
}

export const MAX_CHILD_TABLES = 5;

export const foreignKeys = json<ForeignKeys>(
  ({ native, children }) =>
    typeof native === 'boolean' &&
    Array.isArray(children) &&
    children.every((one) => typeof one === 'string'),
);
