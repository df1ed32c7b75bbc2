/** Tables that take no writes in a group, as the agent of a primary publishes them (scripts/agent-tables.sh). */
import { nameFromHex } from './hex-name.ts';
import type { MemberAnswer } from './members.ts';

export interface IncompatibleTables {
  readonly count: number;
  /** For a sentence: `shop.shelf (no primary key), shop.log (not InnoDB) and 3 more`. '' when there are none. */
  readonly text: string;
}

/** Undefined while unknown: on a secondary, in a pod of an earlier release, and from DDL until the end of the next scan. */
export function incompatibleTables(answer: MemberAnswer | undefined): IncompatibleTables | undefined {
  const [, total, list = ''] = /^(\d+)(?: (\S*))?$/.exec(answer?.agent?.incompatible_tables ?? '') ?? [];
  if (total === undefined) return undefined;
  const count = Number(total);
  const named = tablesWithFault(list);
  const more = count > named.length ? ` and ${count - named.length} more` : '';
  return { count, text: named.join(', ') + more };
}

/** Each entry of the list is `key:NAME` or `engine:NAME`, where NAME is in hex and may be qualified. */
export const tablesWithFault = (list: string): readonly string[] =>
  [...list.matchAll(/(key|engine):([0-9A-F.]+)/gi)].map(
    ([, fault, name = '']) =>
      `${name.split('.').map(nameFromHex).join('.')} (${fault === 'key' ? 'no primary key' : 'not InnoDB'})`,
  );
