/** Executes the steps of a tenant plan as SQL. Each step can safely be interrupted and repeated. */

import { type AccountStep, accountOf, runStep } from '../accounts/account-statements.ts';
import { acceptsPassword, LoginRefused, logIn } from '../accounts/check-login.ts';
import { createIfMissing } from '../accounts/database-ddl.ts';
import { writeIncarnation } from '../accounts/database-incarnations.ts';
import type { AccountDifference } from '../accounts/diff-account.ts';
import { type LiveAccounts, readLiveAccounts } from '../accounts/read-live-accounts.ts';
import { setPassword } from '../accounts/set-password.ts';
import {
  type AccountRecord,
  type LiveAccount,
  type LockOwner,
  type RecordedAccess,
  readAccount,
  readOwners,
  TENANT_ATTRIBUTE,
  writeClaim,
  writeOwner,
  writeRecord,
} from '../accounts/tenant-owners-table.ts';
import { grantProbeIfProven } from '../pooler/grant-execute-on-probe.ts';
import { serverError } from '../sql/classify-errors.ts';
import type { Target } from '../sql/connect.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { quoteName, quoteText } from '../sql/quote.ts';
import { endSessionsOf } from './count-and-kill-sessions.ts';
import { diffAccess, patternOf } from './diff-access.ts';
import { dropUnlessInUse } from './lock-and-space-checks.ts';
import type { TenantStep } from './plan-types.ts';

export interface StepContext {
  readonly session: MemberSession;
  /** The primary's connection details, for test logins as tenant users. */
  readonly target: Target;
  readonly group: string;
}

export async function executeStep(step: TenantStep, primary: StepContext): Promise<void> {
  const { session } = primary;
  switch (step.do) {
    case 'own':
      return writeOwner(session, step.owner);
    case 'claim':
      return writeClaim(session, step.owner);
    case 'setIncarnation':
      return writeIncarnation(session, step.name, step.incarnation);
    case 'createDatabase':
      return createIfMissing(session, step.name);
    case 'dropDatabase':
      return dropUnlessInUse(session, step.name);
    case 'lock':
      return lock(session, step.name);
    case 'recordLock':
      return recordLock(session, step.name, step.lock);
    case 'dropUser':
      return dropUser(session, step.name);
    case 'recreate':
      return recreate(step.name, primary);
    case 'revoke':
      return revoke(step.name, step.database, primary);
    case 'setUser':
      return setAndLogIn(step, primary);
  }
}

/** Locks an account. The lock is recorded first, so that it is known as the operator's after a crash. */
async function lock(session: MemberSession, name: string): Promise<void> {
  await recordLock(session, name, 'operator');
  await session.server.query(`ALTER USER ${accountOf(name)} ACCOUNT LOCK`);
}

async function recordLock(session: MemberSession, name: string, owner: LockOwner): Promise<void> {
  const record = (await readOwners(session, name))[0]?.record;
  if (record) await writeRecord(session, name, { ...record, lock: owner });
}

/**
 * Drops an account and kills its sessions, which could be mistaken for those of a later account of this name.
 */
async function dropUser(session: MemberSession, name: string): Promise<void> {
  await session.server.query(`DROP USER IF EXISTS ${quoteText(name)}@'%'`);
  await endSessionsOf(session, name);
}

/**
 * Replaces a tenant's account with a locked one that has the grants recorded in the owners table and a random
 * password. This is needed after a promotion: a follower's accounts date from its initial copy, when the name
 * may have belonged to another tenant. The account is not just dropped, because stored objects may need it as
 * their definer.
 */
async function recreate(name: string, { session, group }: StepContext): Promise<void> {
  const [owner] = await readOwners(session, name);
  await dropUser(session, name);
  await session.server.query(
    `CREATE USER ${accountOf(name)} IDENTIFIED BY RANDOM PASSWORD ACCOUNT LOCK ${TENANT_ATTRIBUTE}`,
  );
  const state = await readLiveAccounts(session.server, [name]);
  const databases = (owner?.record?.databases ?? []).map(({ database, grants }) => ({
    database,
    grants,
    pattern: patternOf(database, state.spelling),
  }));
  for (const { database, grants } of databases)
    await runSteps(session, name, diffAccess({ name, grants }, database, undefined, state).steps);
  await writeRecord(session, name, { ...takenOver(owner?.record, group), databases });
}

async function runSteps(
  { server }: MemberSession,
  name: string,
  steps: readonly AccountStep[],
): Promise<void> {
  for (const step of steps) await runStep(server, name, step);
}

const accessTo = (database: string, record: AccountRecord | undefined): RecordedAccess | undefined =>
  record?.databases.find((one) => one.database === database);

/**
 * Returns the fields with which this Mysql rewrites a record. A restore or a seed has locked every account
 * that another Mysql has recorded, so that lock counts as the operator's, unless an administrator's is known.
 */
function takenOver(record: AccountRecord | undefined, group: string): Omit<AccountRecord, 'databases'> {
  if (!record) return { group, lock: 'none' };
  return {
    group,
    lock: record.group === group || record.lock === 'administrator' ? record.lock : 'operator',
  };
}

/** MySQL's error number for a REVOKE of a grant that does not exist (ER_NONEXISTING_GRANT). */
const NO_SUCH_GRANT = 1141;

async function revoke(name: string, database: string, { session, group }: StepContext): Promise<void> {
  const record = (await readOwners(session, name))[0]?.record;
  const access = accessTo(database, record);
  if (!record || !access) return;
  // After a change of partial_revokes, an interrupted update may have left both spellings.
  const { spelling } = await readLiveAccounts(session.server, []);
  for (const pattern of new Set([access.pattern, patternOf(database, spelling)]))
    await session.server
      .query(`REVOKE ALL ON ${quoteName(pattern)}.* FROM ${accountOf(name)}`)
      .catch((error: unknown) => {
        if (serverError(error) !== NO_SUCH_GRANT) throw error;
      });
  const databases = record.databases.filter((one) => one !== access);
  await writeRecord(session, name, { ...takenOver(record, group), databases });
}

type SetUser = Extract<TenantStep, { do: 'setUser' }>;

const isAsRecorded = (live: LiveAccount | undefined): boolean =>
  live?.record?.fingerprint === live?.fingerprint;

async function setAndLogIn(step: SetUser, primary: StepContext): Promise<void> {
  const { session, target, group } = primary;
  const { name, password = '', digest } = step.user;
  const login = { ...target, user: name, password };
  const live = await readAccount(session, name);
  const state = await readLiveAccounts(session.server, [name]);
  const difference = diffAccess(step.user, step.database, live?.record, state);
  // Skip the update if the account is already as wanted, so that a login that keeps failing causes no writes.
  let record =
    live?.record &&
    isAsRecorded(live) &&
    accessTo(step.database, live.record)?.digest === digest &&
    difference.isSettled
      ? live.record
      : await setAccount(step, { live, state, difference }, login, primary);
  const isLocked = live?.isLocked === true;
  if (isLocked && step.unlocks) await runStep(session.server, name, { do: 'unlock' });
  const lockOwner = isLocked && !step.unlocks ? 'administrator' : 'none';
  if (record.lock !== lockOwner || record.group !== group) {
    record = { ...record, group, lock: lockOwner };
    await writeRecord(session, name, record);
  }
  // An administrator's lock stays, so the test login waits until it is lifted.
  if (lockOwner === 'administrator') return;
  await grantProbeIfProven(session.server, [name]);
  await logIn(login, step.database).catch((error: unknown) => {
    throw serverError(error) === undefined ? error : new LoginRefused(error);
  });
  const databases = record.databases.map(
    (one): RecordedAccess => (one.database === step.database ? { ...one, hasLoggedIn: true } : one),
  );
  await writeRecord(session, name, { ...record, databases });
}

interface ComparedAccount {
  readonly live: LiveAccount | undefined;
  readonly state: LiveAccounts;
  readonly difference: AccountDifference;
}

async function setAccount(
  { user, database, retainsOld }: SetUser,
  { live, state, difference }: ComparedAccount,
  login: Target,
  { session, group }: StepContext,
): Promise<AccountRecord> {
  const { name, grants, digest } = user;
  // This fails if an account of this name was created since the plan, so that it is not taken over.
  if (!live?.namespace)
    await session.server.query(
      `CREATE USER ${accountOf(name)} IDENTIFIED BY ${quoteText(login.password)} ${TENANT_ATTRIBUTE}`,
    );
  // The limit comes first, so that a refused password does not suspend the namespace's quota.
  const { limit = [], rest = [] } = Object.groupBy(difference.steps, (step) =>
    step.do === 'setLimit' ? 'limit' : 'rest',
  );
  await runSteps(session, name, limit);
  const account = state.accounts.get(name);
  const isRotated =
    account &&
    (await setPassword(session, account, { ...login, retainsOld, admits: () => acceptsPassword(login) }));
  // If the account was altered by hand or got a new password, its access to its other databases must be
  // applied and tested again. So remove the digests and login results that record that access as up to date.
  const before = accessTo(database, live?.record);
  const others = (live?.record?.databases ?? [])
    .filter((one) => one !== before)
    .map((one) => {
      const { digest: _, hasLoggedIn: __, ...unproven } = one;
      return isAsRecorded(live) && !isRotated ? one : unproven;
    });
  const pattern = patternOf(database, state.spelling);
  const own = takenOver(live?.record, group);
  const write = async (access: Omit<RecordedAccess, 'database'>, fingerprint?: string) => {
    const record = { ...own, fingerprint, databases: [...others, { database, ...access }] };
    await writeRecord(session, name, record);
    return record;
  };
  const copiedIn = ({ copied }: AccountDifference['after']) => copied.length > 0 && { copied };
  // Record the grants before granting them, so that they are still known as the operator's after a crash. An
  // earlier spelling stays recorded until its privileges are revoked.
  const { during, after } = difference;
  const plain = during.grants.map(({ on, privileges }) => ({ on, privileges }));
  await write({ pattern: before?.pattern ?? pattern, grants: plain, ...copiedIn(during) });
  await runSteps(session, name, rest);
  return write(
    { pattern, grants, ...copiedIn(after), digest },
    (await readAccount(session, name))?.fingerprint,
  );
}
