/** Determines which table definitions keep a Mysql from being upgraded to MySQL 9.6 or later. */
import { readValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import { MAX_HASHING_USES } from '../../../mysql/agent-protocol/component-codecs.ts';
import { hasBuiltInMd5 } from '../../../mysql/components/classic-hashing.ts';
import type { Facts } from '../../facts/facts.ts';

/**
 * Returns the uses of MD5() and SHA1() that any ONLINE member reports, since a secondary may not have applied
 * their removal yet. While none reports, as during sleep, the list in the status holds.
 */
export function hashingInTables({ online, oldestVersion, observed }: Facts): readonly string[] {
  if (oldestVersion && !hasBuiltInMd5(oldestVersion)) return [];
  const reported = online.flatMap(({ report }) => readValue(report?.agent, 'hashing_in_tables') ?? []);
  if (reported.length === 0) return observed.mysql.status?.classicHashingUses ?? [];
  return [...new Set(reported.flatMap(({ uses }) => uses))].sort().slice(0, MAX_HASHING_USES);
}
