/** Tables whose rows no backup has: CLONE copies only those of InnoDB. */
import { andMore } from '../../util/and-more.ts';
import { shownTable, type TableName } from '../sql/catalog.ts';

export interface TableWithEngine extends TableName {
  readonly engine: string;
}

/** The others have no rows of their own, or none that outlive a restart. */
export const isLeftOut = ({ engine }: TableWithEngine): boolean =>
  !/^(InnoDB|MEMORY|BLACKHOLE|MRG_MYISAM)$/i.test(engine);

const MOST_NAMED = 3;

/** A sentence without its full stop. */
export function leftOutInWords(tables: readonly TableWithEngine[]): string {
  const named = tables.slice(0, MOST_NAMED).map((table) => `${shownTable(table)} (${table.engine})`);
  return `Backups lack the rows of ${andMore(named, tables.length)}: use ALTER TABLE … ENGINE = InnoDB`;
}
