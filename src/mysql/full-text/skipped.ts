/** The file in which a restore records the tables whose full-text indexes it could not rebuild. */
import { shorten } from '../../util/shorten.ts';
import { fromHex, toHex } from '../protocol/hex.ts';
import type { TableName } from '../sql/catalog.ts';
import { redacted } from '../sql/redact.ts';

/** It is in the data directory. For each table it has `KEY:ERROR`, with the error in hex. */
export const SKIPPED_FILE = 'full-text-skipped';

const LONGEST_REASON = 160;

export const tableKey = ({ schema, name }: TableName): string => `${toHex(schema)}.${toHex(name)}`;

/** MySQL's errors in that file, by the key of their table. */
export const skipReasonsIn = (text: string): ReadonlyMap<string, string> =>
  new Map(
    Array.from(text.matchAll(/(\w+\.\w+):(\w+)/g), ([, key = '', error = '']) => [
      key,
      shorten(redacted(fromHex(error)).replace(/\s+/g, ' ').replace(/\.$/, ''), LONGEST_REASON),
    ]),
  );
