/** `kubectl mysql checksum`: compares the rows of all members, and writes nothing. */

import { setTimeout as sleep } from 'node:timers/promises';
import type { Mysql } from '../api/mysql.ts';
import { type AccountOutcome, compareAccounts } from '../mysql/checksum/compare-member-accounts.ts';
import { Undecided } from '../mysql/checksum/compare-range.ts';
import { compareServers } from '../mysql/checksum/compare-tables.ts';
import { prepareSession } from '../mysql/checksum/prepare-session.ts';
import { SYSTEM_SCHEMAS } from '../mysql/sql/catalog.ts';
import { countWithNoun } from '../util/count-with-noun.ts';
import { CommandError, type Kubectl } from './client/kubectl.ts';
import { withProgress } from './client/progress.ts';
import { ReopeningSession } from './client/reopening-session.ts';
import { primaryOf } from './client/sql-session.ts';
import { table as layout } from './client/terminal-format.ts';

/** The row count and checksum of one table on one member. Both are absent if the member lacks the table. */
interface MemberChecksum {
  readonly member: string;
  readonly rows?: number;
  readonly checksum?: string;
}

export interface ChecksumResult {
  readonly members: readonly string[];
  readonly equal: number;
  readonly different: readonly {
    readonly table: string;
    readonly columnsDiffer?: boolean;
    readonly members: readonly MemberChecksum[];
  }[];
  /** The accounts that differ from the primary's, each with the member concerned. Absent if none differs. */
  readonly differentAccounts?: readonly { readonly account: string; readonly member: string }[];
  readonly notCompared: readonly { readonly name: string; readonly reason: string }[];
}

export async function compareMembers(
  kubectl: Kubectl,
  mysql: Mysql,
  database?: string,
): Promise<ChecksumResult> {
  if (database && SYSTEM_SCHEMAS.includes(database))
    throw new CommandError(`--database: ${database} is a system schema, in which members may differ`);
  const primary = primaryOf(kubectl, mysql);
  const rest = (mysql.status?.members ?? []).filter(({ name }) => name !== primary);
  const secondaries = rest.filter(({ state }) => state === 'ONLINE').map(({ name }) => name);
  const members = [primary, ...secondaries];
  const absent = rest
    .filter(({ state }) => state !== 'ONLINE')
    .map(({ name, state }) => ({ name, reason: `it is ${state}` }));
  if (secondaries.length === 0) return { members, equal: 0, different: [], notCompared: absent };

  const serverOf = (name: string) => ({ name, db: new ReopeningSession(kubectl, name, prepareSession) });
  const original = serverOf(primary);
  const copies = secondaries.map(serverOf);
  let progress = 'Waiting for the secondaries';
  const { equal, others, accounts } = await withProgress(
    () => progress,
    () =>
      compareServers({
        original,
        copies,
        schema: database || undefined,
        load: 1,
        completesSums: true,
        clock: { now: Date.now, sleep },
        onProgress: ({ done, tables, rows }) => {
          progress = `Comparing table ${Math.min(done + 1, tables)} of ${tables}, ${countWithNoun(rows, 'row')} so far`;
        },
      }).then(async (tables) => ({
        ...tables,
        accounts: database ? [] : await compareAccounts({ original, copies }, sleep),
      })),
  )
    .catch((error: unknown) => {
      throw error instanceof Undecided ? new CommandError(error.message) : error;
    })
    .finally(() => Promise.all([original, ...copies].map(({ db }) => db.close())));
  if (database && equal + others.length === 0)
    throw new CommandError(`--database: no member has a table in ${database}`);

  const named = others.map((one) => ({ ...one, name: `${one.table.schema}.${one.table.name}` }));
  const accountsThat = (are: AccountOutcome['result']) => accounts.filter(({ result }) => result === are);
  const differentAccounts = accountsThat('different').map(({ account, server }) => ({
    account,
    member: server,
  }));
  return {
    members,
    equal,
    different: named
      .filter((one) => one.result === 'different')
      .map((one) => ({
        table: one.name,
        ...(one.in === 'columns' && { columnsDiffer: true }),
        members: members.map((member, at) => ({ member, ...one.sums[at] })),
      })),
    ...(differentAccounts.length > 0 && { differentAccounts }),
    notCompared: [
      ...absent,
      ...accountsThat('unknown').map(({ account, server }) => ({
        name: `${account} on ${server}`,
        reason: 'the account keeps changing',
      })),
      ...named.filter((one) => one.result === 'unknown').map(({ name, reason }) => ({ name, reason })),
    ],
  };
}

export function describeComparison({
  members,
  equal,
  different,
  differentAccounts = [],
  notCompared,
}: ChecksumResult): string {
  const rows = different.flatMap(({ table, members: sums }) =>
    sums.map(({ member, rows: count, checksum }) => [
      table,
      member,
      `${count ?? '-'}`,
      checksum ?? 'no such table',
    ]),
  );
  return [
    ...(rows.length > 0 ? [layout([['TABLE', 'MEMBER', 'ROWS', 'CHECKSUM'], ...rows])] : []),
    ...different.filter((one) => one.columnsDiffer).map(({ table }) => `${table} has different columns`),
    ...differentAccounts.map(({ account, member }) => `The account ${account} differs on ${member}`),
    ...notCompared.map(({ name, reason }) => `${name} was not compared: ${reason}`),
    members.length > 1
      ? `${countWithNoun(equal, 'table')} equal and ${different.length} different on ${members.join(', ')}.`
      : `There is no member to compare ${members[0]} with.`,
  ].join('\n');
}
