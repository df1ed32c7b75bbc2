/**
 * Warns about tables in which full-text searches may miss rows after a crash or a clone. The agents report
 * these tables (src/agent/tasks/tables/report-crash-recovered-full-text.ts).
 */
import { isFollower } from '../../api/mysql.ts';
import { readValue } from '../../mysql/agent-protocol/agent-published-values.ts';
import { shownTable } from '../../mysql/sql/catalog.ts';
import { abbreviateList } from '../../util/abbreviate-list.ts';
import type { Facts } from '../facts/facts.ts';
import { names } from './message-parts.ts';

const MAX_NAMED = 5;

export function fullTextWarnings({ name, members, observed }: Facts): readonly string[] {
  const found = members.flatMap((member) => {
    const recovered = readValue(member.report?.agent, 'recovered_full_text');
    return recovered ? [{ ...member, ...recovered }] : [];
  });
  if (found.length === 0) return [];
  const tables = [...new Set(found.flatMap((one) => one.tables.map(shownTable)))].sort();
  const total = Math.max(tables.length, ...found.map(({ count }) => count));
  const skipped = found
    .flatMap((one) => one.tables)
    .filter(({ reason }) => reason)
    .slice(0, MAX_NAMED)
    .map((table) => `${shownTable(table)} (${table.reason})`);
  const ofRestore = skipped.length > 0 ? ` The restore could not rebuild ${skipped.join(', ')}.` : '';
  const where = isFollower(observed.mysql)
    ? 'Rebuild the indexes on the source, or after the promotion with'
    : 'To rebuild the indexes:';
  return [
    `After a crash or a clone, full-text searches on ${names(found)} may miss rows of ${abbreviateList(tables.slice(0, MAX_NAMED), total)}.${ofRestore} ${where} kubectl mysql rebuild-full-text ${name}. A READ ONLY database must be made writable for that.`,
  ];
}
