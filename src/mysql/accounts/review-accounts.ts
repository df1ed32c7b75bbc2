/** Compares the live accounts of spec.users with the spec, without changing anything or logging in. */
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import { fieldOf } from '../../api/spec-users.ts';
import type { AccountFinding, AccountsReview, WantedUsers } from '../members-interface.ts';
import type { MemberSession } from '../sql/member-session.ts';
import {
  changedPasswordFinding,
  droppedFinding,
  unappliedFinding,
  usesPassword,
} from './account-findings.ts';
import { readDeclaredChecksum } from './accounts-checksum.ts';
import { readAppliedUsers } from './applied-users-record.ts';
import { type DeclaredAccount, readDeclaredAccounts } from './declared-accounts.ts';
import { diffAccount } from './diff-account.ts';
import type { Grantee } from './effective-privileges.ts';
import { findEndedCopies } from './end-copies-of-former-users.ts';
import { grantsWithout } from './privileges.ts';
import { readActiveRoles } from './read-active-roles.ts';
import { matchesHash } from './verify-password-hash.ts';

/**
 * The time that one review may spend on checking passwords against their hashes, which takes 5 to 15 ms each.
 * The results are cached, so the next review continues where this one ran out of time.
 */
const HASHING_BUDGET_MS = 1_000;

/**
 * Matches the refusal of a user for a grant on a missing table.
 *
 * Legacy (data of b9a49cb): That release refuses the whole user and never retries, so `setUsers` runs again.
 */
const MISSING_TABLE = /^Table '.*' doesn't exist$/;

/**
 * Returns the findings on the accounts, and whether `setUsers` has something to repair. The caller must make
 * sure that the last `setUsers` has processed `wanted`, or an edit would be reported as drift.
 */
export async function reviewAccounts(session: MemberSession, wanted: WantedUsers): Promise<AccountsReview> {
  const refused = (await readAppliedUsers(session))?.refused ?? {};
  const names = wanted.users.map(({ name }) => name);
  const checksum = await readDeclaredChecksum(session.server, names);
  const { accounts, tried } = await readDeclaredAccounts(session, wanted);
  const roles = await readActiveRoles(session.server, names);
  const ended = await findEndedCopies(session, wanted);
  const refusalOf = ({ user }: DeclaredAccount) => refused[fieldOf('users', user)];
  // A user whose creation the server has refused is left out. The status already names it, and its missing
  // account would otherwise be reported as dropped.
  const present = accounts.filter(
    (one) => one.user.password !== undefined && (one.applied ?? !refusalOf(one)),
  );
  const end = performance.now() + HASHING_BUDGET_MS;
  const findings: AccountFinding[] = ended.flatMap(({ name, steps }) =>
    steps.length > 0 ? unappliedFinding(name, steps) : [],
  );
  let isUnsettled = ended.length > 0 || accounts.some((one) => MISSING_TABLE.test(refusalOf(one) ?? ''));
  let isComplete = true;
  for (const account of present) {
    const compared = compare(account, roles.get(account.user.name));
    findings.push(...compared.findings);
    isUnsettled ||= !compared.isSettled;
    isComplete &&= performance.now() < end;
    if (isComplete && !refusalOf(account) && hasAnotherPassword(account))
      findings.push(changedPasswordFinding(account.user.name));
    await yieldToEventLoop();
  }
  const [nextExpiry] = present
    .flatMap(({ user, live }) =>
      live?.expiresAt && live.warnsAt
        ? { user: user.name, time: live.expiresAt, warningTime: live.warnsAt }
        : [],
    )
    .sort((a, b) => a.time.localeCompare(b.time));
  // A repair that the server has refused is not tried again before the accounts change.
  const isRepairDue = isUnsettled && checksum !== tried;
  return {
    findings: findings.filter(({ cause }) => isRepairDue || cause !== 'RepairWaits'),
    isRepairDue,
    isComplete,
    ...(nextExpiry && { nextExpiry }),
  };
}

function compare(
  { user, live, given, applied, due, spelling, missingTables }: DeclaredAccount,
  roles: readonly Grantee[] | undefined,
) {
  if (!live || !given) return { findings: [droppedFinding(user.name)], isSettled: true };
  const { findings, steps, isSettled } = diffAccount(
    {
      // A recorded grant that the spec lacks was kept because stored objects of this user need it. The status
      // already says so, and it must not count as a grant to revoke.
      wanted: { ...user, kept: grantsWithout(given.grants, user.grants) },
      due: { grants: applied ? due.grants : [] },
      recorded: given,
      live,
      roles,
      missingTables,
    },
    spelling,
  );
  return {
    findings: steps.length > 0 ? [...findings, unappliedFinding(user.name, steps)] : findings,
    isSettled,
  };
}

/** True if the user's password is neither the account's password nor its retained one. */
const hasAnotherPassword = ({ user: { password = '' }, live }: DeclaredAccount): boolean =>
  live !== undefined &&
  usesPassword(live) &&
  live.hashes.every((hash = '') => matchesHash(password, live.plugin, Buffer.from(hash, 'hex')) === false);
