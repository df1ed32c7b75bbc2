/**
 * Revokes the privileges that the operator has copied for a user that is no longer in spec.users, once an
 * administrator has revoked the grant with wildcards from which they were copied (see diff-grants.ts).
 *
 * The account of such a former user stays, and so do its copies, or it would lose access. But the operator
 * must go on watching them, because the administrator's REVOKE does not reach a copy. It never grants
 * anything to a former user.
 */
import type { Grant, WantedUsers } from '../members-interface.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { quoteText } from '../sql/quote.ts';
import { type AccountStep, runStep } from './account-statements.ts';
import { readUsersWithCopies } from './accounts-checksum.ts';
import { mergeAttribute } from './apply-user-account.ts';
import { parseGiven } from './declared-accounts.ts';
import type { RecordedGrants } from './diff-grants.ts';
import { spell, wildcardRowsFor } from './level-spelling.ts';
import { filterGrants, grantsWithout, holds, type PrivilegesByLevel } from './privileges.ts';
import { readLiveAccounts } from './read-live-accounts.ts';
import { ownerKey, ownersByKey, readOwners } from './tenant-owners-table.ts';

/** The work for one former user that has a copy whose original was revoked. */
export interface EndedCopies {
  readonly name: string;
  /** The REVOKE statements. There are none if the administrator has revoked the copies too. */
  readonly steps: readonly AccountStep[];
  /** The copies whose originals still exist, and that stay in the account's record. */
  readonly remaining: readonly Grant[];
}

/** Returns the former users that have a copy whose original was revoked. It changes nothing. */
export async function findEndedCopies(session: MemberSession, wanted: WantedUsers): Promise<EndedCopies[]> {
  const present = new Set(wanted.users.flatMap(({ name, password }) => (password === undefined ? [] : name)));
  const undeclared = (await readUsersWithCopies(session.server)).filter((name) => !present.has(name));
  if (undeclared.length === 0) return [];
  // A tenant's account was never in spec.users, so a record of copies in its attribute is forged.
  const owners = ownersByKey(await readOwners(session, undefined, false));
  const former = undeclared.filter((name) => !owners.get(ownerKey('user', name))?.namespace);
  const { accounts, spelling } = await readLiveAccounts(session.server, former);
  return [...accounts].flatMap(([name, { given, privileges }]) => {
    const ended = endedCopiesIn(parseGiven(given), privileges, spelling.foldsCase);
    return ended ? { name, ...ended } : [];
  });
}

/** Compares an account's recorded copies with its privileges. Returns undefined if all originals exist. */
function endedCopiesIn(
  { grants, copied }: RecordedGrants,
  held: PrivilegesByLevel,
  foldsCase: boolean,
): Omit<EndedCopies, 'name'> | undefined {
  // Copies are only made while partial_revokes is off, so they are on rows with the escaped name.
  const escaped = { isLiteral: false, foldsCase };
  const remaining = filterGrants(copied, (level, privilege) =>
    wildcardRowsFor(level, held, escaped).some((row) => holds(held, row, privilege)),
  );
  const ended = grantsWithout(copied, remaining);
  if (ended.length === 0) return undefined;
  // After an interrupted update, a privilege can be recorded both as a copy and as declared. It then stays.
  const rows = grantsWithout(ended, grants).map(({ on, privileges }) => ({
    on: spell(on, escaped),
    privileges,
  }));
  const revoked = filterGrants(rows, (row, privilege) => holds(held, row, privilege));
  return { steps: revoked.map((grant) => ({ do: 'revoke', grant })), remaining };
}

/**
 * Revokes the copies, and only then removes them from the record, so that a crash in between forgets none.
 */
export async function endCopies(
  session: MemberSession,
  { name, steps, remaining }: EndedCopies,
): Promise<void> {
  for (const step of steps) await runStep(session.server, name, step);
  await mergeAttribute(session, quoteText(name), { given: { copied: remaining } });
}
