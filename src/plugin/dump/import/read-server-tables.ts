/** Reads the definition and the size of the existing tables that a dump writes to. */

import { quoteName } from '../../../mysql/sql/quote.ts';
import type { Statement } from '../parse/classify-statements.ts';
import { MaskedSql } from '../parse/search-outside-quotes.ts';
import { layoutOf, type TableLayout, UNKNOWN_LAYOUT } from './estimate-log-size.ts';

type TableName = Pick<Statement, 'database' | 'table'>;

export interface ServerTables {
  /** Resolves with undefined if the server has no such table. A view never counts as empty. */
  describe(name: TableName): Promise<{ readonly layout: TableLayout; readonly isEmpty: boolean } | undefined>;
  /** Returns a low estimate of the transaction that deletes all rows. It may stop counting above `limit`. */
  deletionBytes(name: TableName, layout: TableLayout, limit: number): Promise<number>;
}

const quoted = ({ database, table }: TableName): string => `${quoteName(database)}.${quoteName(table)}`;

/** `rows` runs a query, and resolves with no rows if the query fails. */
export const serverTables = (rows: (query: string) => Promise<string[][]>): ServerTables => ({
  async describe(name) {
    const [[, create] = []] = await rows(`SHOW CREATE TABLE ${quoted(name)}`);
    if (!create) return undefined;
    if (!create.startsWith('CREATE TABLE')) return { layout: UNKNOWN_LAYOUT, isEmpty: false };
    const [[hasRows] = []] = await rows(`SELECT EXISTS (SELECT 1 FROM ${quoted(name)})`);
    return { layout: layoutOf(new MaskedSql(create)), isEmpty: hasRows === '0' };
  },

  async deletionBytes(name, { columns, perRow }, limit) {
    const sizes = columns.map(({ sqlName, storage, base }) => {
      const share = { fixed: 0, unknown: 0, encoded: 0.25, bytes: 1, text: 1, 'recoded text': 1 }[storage];
      return `IFNULL(${base.low} + ${share} * LENGTH(${sqlName}), 0)`;
    });
    const row = `${perRow.low} + IF(@@binlog_row_image = 'FULL', ${sizes.join(' + ') || 0}, 0)`;
    // Read ten times as many rows in each round, so that a huge table is never read to its end.
    for (let most = 10_000; ; most *= 10) {
      const [[count = 0, bytes = 0] = []] = await rows(
        `SELECT COUNT(*), IFNULL(SUM(size), 0) FROM (SELECT ${row} AS size FROM ${quoted(name)} LIMIT ${most}) AS sizes`,
      );
      if (Number(count) < most || Number(bytes) > limit) return Number(bytes);
    }
  },
});
