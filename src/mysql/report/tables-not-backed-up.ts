/** Identifies the tables whose rows are missing from backups, because CLONE copies only InnoDB data. */
import { abbreviateList } from '../../util/abbreviate-list.ts';
import { shownTable, type TableName } from '../sql/catalog.ts';

export interface TableWithEngine extends TableName {
  readonly engine: string;
}

/**
 * True if backups lack the table's rows. MEMORY, BLACKHOLE and MERGE tables do not count, because they have
 * no durable rows of their own.
 */
export const isMissingFromBackups = ({ engine }: TableWithEngine): boolean =>
  !/^(InnoDB|MEMORY|BLACKHOLE|MRG_MYISAM)$/i.test(engine);

const MAX_NAMED = 3;

/** Returns the warning that backups lack the rows of these tables, without a final full stop. */
export function describeMissingFromBackups(tables: readonly TableWithEngine[]): string {
  const named = tables.slice(0, MAX_NAMED).map((table) => `${shownTable(table)} (${table.engine})`);
  return `Backups lack the rows of ${abbreviateList(named, tables.length)}: use ALTER TABLE … ENGINE = InnoDB`;
}
