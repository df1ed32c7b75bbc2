/**
 * Defines the value in which the agent publishes the tables whose full-text indexes may lack rows: `COUNT
 * DATABASE.TABLE[:REASON],…`.
 *
 * Legacy (pods of 7254da1): Reconcilers of that release know no reason for a skipped full-text rebuild, so
 * the agent publishes it as a suffix that they ignore.
 */
import type { Codec } from './agent-value-codecs.ts';
import { fromHex, toHex } from './hex.ts';

interface RecoveredTable {
  readonly schema: string;
  readonly name: string;
  /** The reason why a restore skipped rebuilding the table's full-text indexes. */
  readonly reason?: string | undefined;
}

export interface IncompleteFullTextTables {
  readonly count: number;
  /** The first few of the `count` affected tables. */
  readonly tables: readonly RecoveredTable[];
}

const written = ({ schema, name, reason }: RecoveredTable): string =>
  `${toHex(schema)}.${toHex(name)}${reason ? `:${toHex(reason)}` : ''}`;

export const incompleteFullTextTables: Codec<IncompleteFullTextTables> = {
  write: ({ count, tables }) => `${count} ${tables.map(written)}`,
  read(text) {
    const [, count, list = ''] = /^(\d+) (\S+)$/.exec(text) ?? [];
    const tables = Array.from(
      list.matchAll(/(\w+)\.(\w+)(?::(\w+))?/g),
      ([, schema = '', name = '', reason]) => ({
        schema: fromHex(schema),
        name: fromHex(name),
        ...(reason && { reason: fromHex(reason) }),
      }),
    );
    return count === undefined ? undefined : { count: Number(count), tables };
  },
};
