/** Determines which kind of foreign keys the members run with, from MySQL 9.6 on. */
import type { MysqlStatus } from '../../../api/mysql.ts';
import { readValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import { MAX_CHILD_TABLES } from '../../../mysql/agent-protocol/foreign-keys-codec.ts';
import { canChooseForeignKeys } from '../../../mysql/config/foreign-keys-marker.ts';
import type { Facts } from '../../facts/facts.ts';

/** Combines the reports of the ONLINE members. While none reports, as during sleep, the status holds. */
export function foreignKeysOf({ online, oldestVersion, observed }: Facts): MysqlStatus['foreignKeys'] {
  const reported = online.flatMap(({ report }) => readValue(report?.agent, 'foreign_keys') ?? []);
  if (reported.length === 0)
    return oldestVersion && !canChooseForeignKeys(oldestVersion)
      ? undefined
      : observed.mysql.status?.foreignKeys;
  if (reported.every(({ native }) => native)) return { handledBy: 'InnoDB' };
  const tables = [...new Set(reported.flatMap(({ children }) => children))].sort();
  return {
    handledBy: reported.some(({ native }) => native) ? 'Mixed' : 'SQL',
    ...(tables.length > 0 && { childTables: tables.slice(0, MAX_CHILD_TABLES) }),
  };
}
