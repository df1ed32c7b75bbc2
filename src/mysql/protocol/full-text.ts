/** The tables whose full-text indexes may lack rows on a member: `COUNT DATABASE.TABLE,…`. */
import type { Codec } from './codec.ts';
import { fromHex, toHex } from './hex.ts';

export interface RecoveredTables {
  readonly count: number;
  /** The first few. */
  readonly tables: readonly { readonly schema: string; readonly name: string }[];
}

export const recoveredTables: Codec<RecoveredTables> = {
  write: ({ count, tables }) =>
    `${count} ${tables.map(({ schema, name }) => `${toHex(schema)}.${toHex(name)}`)}`,
  read(text) {
    const [, count, list = ''] = /^(\d+) (\S+)$/.exec(text) ?? [];
    const tables = Array.from(list.matchAll(/(\w+)\.(\w+)/g), ([, schema = '', name = '']) => ({
      schema: fromHex(schema),
      name: fromHex(name),
    }));
    return count === undefined ? undefined : { count: Number(count), tables };
  },
};
