/** The file in which a restore records the tables whose full-text indexes it could not rebuild. */
import { truncateText } from '../../util/truncate-text.ts';
import { fromHex, toHex } from '../agent-protocol/hex.ts';
import type { TableName } from '../sql/catalog.ts';
import { redacted } from '../sql/redact.ts';

/**
 * The name of the file in the data directory that lists the skipped tables. Each entry is `KEY:ERROR`, with
 * the key from `tableKey` and the error message in hex.
 */
export const SKIPPED_FILE = 'full-text-skipped';

const MAX_REASON_CHARS = 160;

export const tableKey = ({ schema, name }: TableName): string => `${toHex(schema)}.${toHex(name)}`;

/** Parses the content of SKIPPED_FILE. Returns each table's redacted MySQL error, by its `tableKey`. */
export const skipReasonsIn = (text: string): ReadonlyMap<string, string> =>
  new Map(
    Array.from(text.matchAll(/(\w+\.\w+):(\w+)/g), ([, key = '', error = '']) => [
      key,
      truncateText(redacted(fromHex(error)).replace(/\s+/g, ' ').replace(/\.$/, ''), MAX_REASON_CHARS),
    ]),
  );
