/** Compares a tenant's account with what one MysqlDatabase requests for it. It does no I/O. */
import { type AccountDifference, diffAccount, type WantedAccount } from '../accounts/diff-account.ts';
import { type Spelling, spell } from '../accounts/level-spelling.ts';
import { escapeWildcards } from '../accounts/privileges.ts';
import type { LiveAccounts } from '../accounts/read-live-accounts.ts';
import type { AccountRecord } from '../accounts/tenant-owners-table.ts';

/** Returns the name of a database as it is written in GRANT (`RecordedAccess.pattern`). */
export const patternOf = (database: string, { isLiteral }: Spelling): string =>
  isLiteral ? database : escapeWildcards(database);

/**
 * Returns the difference for the account's access to one database. All of its grants and its limit are due,
 * because a team cannot repair its own account. Its lock is left to the planner.
 */
export function diffAccess(
  wanted: WantedAccount,
  database: string,
  record: AccountRecord | undefined,
  { accounts, spelling }: LiveAccounts,
): AccountDifference {
  const all = record?.databases ?? [];
  const access = all.find((one) => one.database === database);
  const isLiteral = access?.pattern === database;
  const recorded = {
    grants: access?.grants.map((grant) => ({ ...grant, isLiteral })) ?? [],
    copied: access?.copied ?? [],
  };
  // Leave out the rows for the account's other databases. Right after partial_revokes is turned off, they
  // have wildcards, and would be mistaken for an administrator's grants on this one.
  const others = all.flatMap((one) =>
    one === access ? [] : spell(`${one.pattern}.*`, { ...spelling, isLiteral: true }),
  );
  const account = accounts.get(wanted.name);
  const live =
    account && others.length > 0
      ? {
          ...account,
          privileges: new Map([...account.privileges].filter(([level]) => !others.includes(level))),
        }
      : account;
  return diffAccount(
    { wanted, due: { grants: wanted.grants, copies: true, limit: true }, recorded, live },
    spelling,
  );
}
