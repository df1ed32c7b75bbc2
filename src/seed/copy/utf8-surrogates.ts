/**
 * Copies UTF-8 text that contains surrogates, which Java clients wrote for emoji and old servers accepted.
 * MySQL now refuses those bytes as input but still produces them from UCS-2, so such text is sent as UCS-2.
 */

import type { Column, Table } from '../../mysql/sql/catalog.ts';
import { quoteName } from '../../mysql/sql/quote.ts';
import type { MakeRecoder } from './encode-load-data-input.ts';

export const isUtf8Text = ({ type, charset = '', generated }: Column): boolean =>
  /char$|text$/.test(type) && charset.startsWith('utf8') && !generated;

/**
 * Returns an SQL condition for the rows that contain surrogates. It relies on a round trip through UTF-16
 * turning them into question marks.
 */
export const hasSurrogates = ({ columns }: Table): string =>
  columns
    .filter(isUtf8Text)
    .map(({ name }) => quoteName(name))
    .map(
      (text) => `NOT (SHA2(${text}, 256) <=> SHA2(CONVERT(CONVERT(${text} USING utf16) USING utf8mb4), 256))`,
    )
    .join(' OR ') || 'FALSE';

export const asUcs2: MakeRecoder = (put) => {
  let point = 0;
  let missing = 0;
  return {
    push(byte) {
      if (missing > 0) {
        point = (point << 6) | (byte & 0x3f);
        missing -= 1;
      } else {
        const leadingOnes = Math.clz32(~byte << 24);
        point = byte & (0x7f >> leadingOnes);
        missing = Math.max(0, leadingOnes - 1);
      }
      if (missing === 0) for (const shift of [8, 0]) put((point >> shift) & 0xff);
    },
    endValue() {
      missing = 0;
    },
  };
};
