/**
 * Describes the tables to which Group Replication refuses writes, from the list that the primary's agent
 * publishes.
 */

import { abbreviateList } from '../../util/abbreviate-list.ts';
import { readValue } from '../agent-protocol/agent-published-values.ts';
import type { FaultyTable } from '../agent-protocol/table-check-codecs.ts';
import type { SuccessfulReport } from '../members-interface.ts';
import { shownName } from '../sql/quote.ts';

export interface IncompatibleTables {
  readonly count: number;
  /**
   * The tables as a phrase, such as `shop.shelf (no primary key), shop.log (not InnoDB) and 3 more`, or ''
   * for none.
   */
  readonly text: string;
}

/**
 * Returns the tables that are incompatible with Group Replication, or undefined if they are unknown: on a
 * secondary, and after DDL until the agent's next scan ends.
 *
 * Legacy (pods of 78f6dde): Members of that release publish no list of incompatible tables, so these count as
 * unknown.
 */
export function incompatibleTables(report: SuccessfulReport | undefined): IncompatibleTables | undefined {
  const published = readValue(report?.agent, 'incompatible_tables');
  if (!published) return undefined;
  const { count } = published;
  const named = published.tables.map(describeIncompatibleTable);
  return { count, text: abbreviateList(named, count) };
}

export function describeIncompatibleTable({ fault, database, name }: FaultyTable): string {
  const qualifier = database === undefined ? '' : `${shownName(database)}.`;
  return `${qualifier}${shownName(name)} (${fault === 'key' ? 'no primary key' : 'not InnoDB'})`;
}
