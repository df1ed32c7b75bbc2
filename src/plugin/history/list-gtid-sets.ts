/** Gives the GTID sets of a listing, in the form that `kubectl mysql undo` takes. */
import type { History, HistoryEntry } from '../../api/history.ts';
import { formatGtidSet, parseGtidSet } from '../../mysql/gtid.ts';
import { countWithNoun } from '../../util/count-with-noun.ts';

const MAX_SESSIONS = 5;

/** Returns the set of these transactions, without those whose GTID may name another one too. */
export const gtidSetOf = (transactions: readonly HistoryEntry[]): string =>
  formatGtidSet(
    parseGtidSet(transactions.flatMap(({ gtid, isAmbiguous }) => (isAmbiguous ? [] : gtid)).join()),
  );

/** Also gives the sets of the sessions that have run DDL, because a dump or a migration uses one session. */
export function listGtidSets({ transactions, isTruncated }: History): string[] {
  const usable = transactions.filter(({ isAmbiguous }) => !isAmbiguous);
  if (usable.length < 2) return [];
  const bySession = Map.groupBy(usable, ({ session }) => session);
  const migrating = [...bySession].filter(
    ([session, own]) =>
      session !== undefined && bySession.size > 1 && own.some(({ changes }) => changes[0]?.kind === 'ddl'),
  );
  const lines = (what: string, own: readonly HistoryEntry[]): string[] => [
    `The GTID set of ${countWithNoun(own.length, 'listed transaction')}${what}:`,
    `  ${gtidSetOf(own)}`,
  ];
  return [
    '',
    ...lines('', usable),
    ...migrating
      .slice(0, MAX_SESSIONS)
      .flatMap(([session, own]) => lines(` of session ${session}, which ran DDL`, own)),
    ...(migrating.length > 0
      ? ['A pooler or a restart can give other clients the same session, so check its transactions first.']
      : []),
    ...(migrating.length > 0 && bySession.has(undefined)
      ? ['The transactions without a session are in none of those sets, but may belong to one.']
      : []),
    ...(isTruncated
      ? ['The mistake may have begun before the oldest of them. Raise --limit until you see its start.']
      : []),
  ];
}
