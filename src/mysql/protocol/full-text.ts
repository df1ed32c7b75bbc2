/**
 * The tables whose full-text indexes may lack rows on a member: `COUNT DATABASE.TABLE[:REASON],…`. Operators of
 * earlier releases ignore the reason.
 */
import type { Codec } from './codec.ts';
import { fromHex, toHex } from './hex.ts';

interface RecoveredTable {
  readonly schema: string;
  readonly name: string;
  /** Why a restore has skipped its rebuild. */
  readonly reason?: string | undefined;
}

export interface RecoveredTables {
  readonly count: number;
  /** The first few. */
  readonly tables: readonly RecoveredTable[];
}

const written = ({ schema, name, reason }: RecoveredTable): string =>
  `${toHex(schema)}.${toHex(name)}${reason ? `:${toHex(reason)}` : ''}`;

export const recoveredTables: Codec<RecoveredTables> = {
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
