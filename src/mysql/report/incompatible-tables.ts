/** Tables that take no writes in a group, as the agent of a primary publishes them. */

import { andMore } from '../../util/and-more.ts';
import type { MemberAnswer } from '../members.ts';
import type { FaultyTable } from '../protocol/tables.ts';
import { readValue } from '../protocol/values.ts';
import { shownName } from '../sql/quote.ts';

export interface IncompatibleTables {
  readonly count: number;
  /** For a sentence: `shop.shelf (no primary key), shop.log (not InnoDB) and 3 more`. '' when there are none. */
  readonly text: string;
}

/** Undefined while unknown: on a secondary, in a pod of an earlier release, and from DDL until the end of the next scan. */
export function incompatibleTables(answer: MemberAnswer | undefined): IncompatibleTables | undefined {
  const published = readValue(answer?.agent, 'incompatible_tables');
  if (!published) return undefined;
  const { count } = published;
  const named = published.tables.map(tableInWords);
  return { count, text: andMore(named, count) };
}

export function tableInWords({ fault, database, name }: FaultyTable): string {
  const qualifier = database === undefined ? '' : `${shownName(database)}.`;
  return `${qualifier}${shownName(name)} (${fault === 'key' ? 'no primary key' : 'not InnoDB'})`;
}
