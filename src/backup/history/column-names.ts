/**
 * Finds the names that a table's columns had at a transaction. By default the binary log has only their
 * positions, so the names are today's, without the columns that were added since.
 */
import { columnClausesIn } from '../../mysql/binlog/column-clauses.ts';
import type { RowEvent } from '../../mysql/binlog/read-row-events.ts';
import { columnNamesIn } from '../../mysql/binlog/row-images.ts';
import type { TransactionSummary } from '../../mysql/binlog/summarize-transactions.ts';
import { shownTable } from '../../mysql/sql/catalog.ts';
import { quoteText } from '../../mysql/sql/quote.ts';
import { isSameName, rowChangeKey } from './query.ts';
import { firstAnswer, type Members } from './read-catalog.ts';

/** What later DDL has done to a table. Times are in microseconds since 1970. */
interface LaterDdl {
  /** The time of the newest statement that has dropped or moved a column, or has replaced the table. */
  movedAt: number;
  /** The time at which each column was added. */
  readonly addedAt: Map<string, number>;
}

interface PresentTable {
  readonly names: readonly string[];
  /** The time since which the server knows that no column has been added, dropped or moved. */
  readonly unchangedSince: number;
}

const keyOf = (database = '', table = ''): string => rowChangeKey({ kind: 'ddl', database, table });
const RESHAPES_TABLE = /^(ALTER|DROP|RENAME) TABLE$/;

export class ColumnNames {
  readonly #members: Members;
  readonly #note: (text: string) => void;
  readonly #seesAllDdl: boolean;
  readonly #later = new Map<string, LaterDdl>();
  readonly #present = new Map<string, PresentTable>();

  /** `seesAllDdl` is false for a search with an end, which does not read the DDL after it. */
  constructor(members: Members, seesAllDdl: boolean, note: (text: string) => void) {
    this.#seesAllDdl = seesAllDdl;
    this.#members = members;
    this.#note = note;
  }

  /**
   * Takes note of a transaction's DDL. Call it for the newer transactions before `namesAt` for an older one.
   */
  see({ changes, alterEvent, committedAt }: TransactionSummary): void {
    const clauses = alterEvent && changes.length === 1 ? columnClausesIn(alterEvent) : undefined;
    const keepsPositions = clauses?.every(
      (one) => one.action === 'add' || (one.action === 'alter' && !one.isMoved),
    );
    const added = (clauses ?? []).filter(({ action }) => action === 'add');
    for (const { database, table } of changes.filter(({ verb = '' }) => RESHAPES_TABLE.test(verb))) {
      const later = this.#later.get(keyOf(database, table)) ?? { movedAt: 0, addedAt: new Map() };
      this.#later.set(keyOf(database, table), later);
      if (!keepsPositions) later.movedAt = Math.max(later.movedAt, committedAt);
      for (const { name } of added) later.addedAt.set(name, committedAt);
    }
  }

  /** Returns the names by position, or undefined if they are unknown. */
  async namesAt({ map, transaction: { committedAt } }: RowEvent): Promise<readonly string[] | undefined> {
    const logged = columnNamesIn(map);
    if (logged) return logged;
    const { movedAt = 0, addedAt = [] } = this.#later.get(keyOf(map.database, map.table)) ?? {};
    const added = [...addedAt].filter(([, time]) => time > committedAt);
    const present = await this.#presentTable(map.database, map.table);
    const names = present.names.filter((name) => !added.some(([other]) => isSameName(name, other)));
    const knowsAll = this.#seesAllDdl || present.unchangedSince < committedAt;
    if (knowsAll && movedAt < committedAt && names.length === map.columns.length) return names;
    this.#note(
      `columns of ${shownTable({ schema: map.database, name: map.table })} are shown by position and match every --column, because the table may have changed since, or no member has answered`,
    );
    return undefined;
  }

  async #presentTable(database: string, table: string): Promise<PresentTable> {
    const key = JSON.stringify([database, table]);
    const known = this.#present.get(key);
    if (known) return known;
    const ask = (query: string): ReturnType<typeof firstAnswer> =>
      firstAnswer(this.#members, query).catch(() => []);
    const isThis = `TABLE_SCHEMA = ${quoteText(database)} AND TABLE_NAME = ${quoteText(table)}`;
    const columns = await ask(
      `SELECT COLUMN_NAME AS name FROM information_schema.COLUMNS WHERE ${isThis} ORDER BY ORDINAL_POSITION`,
    );
    // A change of the columns either rebuilds the table, which resets CREATE_TIME, or adds a row version.
    const [rebuilt] = this.#seesAllDdl
      ? []
      : await ask(
          `SELECT UNIX_TIMESTAMP(CREATE_TIME) + 1 AS seconds FROM information_schema.TABLES JOIN information_schema.INNODB_TABLES
            WHERE ${isThis} AND NAME = ${quoteText(`${database}/${table}`)} AND TOTAL_ROW_VERSIONS = 0`,
        );
    const present = {
      names: columns.map(({ name }) => name ?? ''),
      unchangedSince: Number(rebuilt?.seconds ?? Number.POSITIVE_INFINITY) * 1e6,
    };
    this.#present.set(key, present);
    return present;
  }
}
