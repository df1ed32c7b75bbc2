/** Executes the steps of a tenant plan as SQL. Each step can safely be interrupted and repeated. */

import { acceptsPassword, logIn } from '../accounts/check-login.ts';
import { createIfMissing } from '../accounts/database-ddl.ts';
import { writeIncarnation } from '../accounts/database-incarnations.ts';
import {
  ignoreMissingGrant,
  schemaPattern,
  setConnectionLimit,
  setGrants,
  unionOfGrants,
} from '../accounts/grants.ts';
import { setPassword } from '../accounts/set-password.ts';
import {
  type AccountRecord,
  type LiveAccount,
  type RecordedAccess,
  readAccount,
  readOwners,
  TENANT_ATTRIBUTE,
  writeClaim,
  writeOwner,
  writeRecord,
} from '../accounts/tenant-owners-table.ts';
import { grantProbeIfProven } from '../pooler/grant-execute-on-probe.ts';
import type { Target } from '../sql/connect.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { quoteName, quoteText } from '../sql/quote.ts';
import { endSessionsOf } from './count-and-kill-sessions.ts';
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
      return void (await session.server.query(`ALTER USER ${quoteText(step.name)}@'%' ACCOUNT LOCK`));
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
  const account = { session, name: quoteText(name), grantSchema: await schemaPattern(session) };
  const databases = (owner?.record?.databases ?? []).map(({ database, grants }) => ({
    database,
    grants,
    pattern: account.grantSchema(database),
  }));
  await dropUser(session, name);
  await session.server.query(
    `CREATE USER ${account.name}@'%' IDENTIFIED BY RANDOM PASSWORD ACCOUNT LOCK ${TENANT_ATTRIBUTE}`,
  );
  for (const { grants } of databases) await setGrants(account, grants, []);
  await writeRecord(session, name, { group, databases });
}

const accessTo = (database: string, record: AccountRecord | undefined): RecordedAccess | undefined =>
  record?.databases.find((one) => one.database === database);

const revokeAll = ({ server }: MemberSession, name: string, { pattern }: RecordedAccess) =>
  server.query(`REVOKE ALL ON ${quoteName(pattern)}.* FROM ${quoteText(name)}@'%'`).catch(ignoreMissingGrant);

async function revoke(name: string, database: string, { session, group }: StepContext): Promise<void> {
  const record = (await readOwners(session, name))[0]?.record;
  const access = accessTo(database, record);
  if (!record || !access) return;
  await revokeAll(session, name, access);
  await writeRecord(session, name, { group, databases: record.databases.filter((one) => one !== access) });
}

type SetUser = Extract<TenantStep, { do: 'setUser' }>;

const isAsRecorded = (live: LiveAccount | undefined): boolean =>
  live?.record?.fingerprint === live?.fingerprint;

async function setAndLogIn(step: SetUser, primary: StepContext): Promise<void> {
  const { session, target } = primary;
  const { name, password = '', digest } = step.user;
  const login = { ...target, user: name, password };
  const live = await readAccount(session, name);
  // Skip the update if the account is already as wanted, so that a login that keeps failing causes no writes.
  const record =
    live?.record && isAsRecorded(live) && accessTo(step.database, live.record)?.digest === digest
      ? live.record
      : await setAccount(step, live, login, primary);
  if (live?.isLocked) await session.server.query(`ALTER USER ${quoteText(name)}@'%' ACCOUNT UNLOCK`);
  await grantProbeIfProven(session.server, [name]);
  await logIn(login, step.database);
  const databases = record.databases.map(
    (one): RecordedAccess => (one.database === step.database ? { ...one, hasLoggedIn: true } : one),
  );
  await writeRecord(session, name, { ...record, group: primary.group, databases });
}

async function setAccount(
  { user, database, retainsOld }: SetUser,
  live: LiveAccount | undefined,
  login: Target,
  { session, group }: StepContext,
): Promise<AccountRecord> {
  const account = { session, name: quoteText(user.name), grantSchema: await schemaPattern(session) };
  // This fails if an account of this name was created since the plan, so that it is not taken over.
  if (!live?.namespace)
    await session.server.query(
      `CREATE USER ${account.name}@'%' IDENTIFIED BY ${quoteText(login.password)} ${TENANT_ATTRIBUTE}`,
    );
  if (live || user.maxConnections) await setConnectionLimit(account, user.maxConnections);
  const isRotated =
    live && (await setPassword(session, { ...login, retainsOld, admits: () => acceptsPassword(login) }));
  const access = { database, pattern: account.grantSchema(database), grants: user.grants };
  const before = accessTo(database, live?.record);
  if (before && before.pattern !== access.pattern) await revokeAll(session, user.name, before);
  // If the account was altered by hand or got a new password, its access to its other databases must be
  // applied and tested again. So remove the digests and login results that record that access as up to date.
  const others = (live?.record?.databases ?? [])
    .filter((one) => one !== before)
    .map((one) =>
      isAsRecorded(live) && !isRotated
        ? one
        : { database: one.database, pattern: one.pattern, grants: one.grants },
    );
  const grants = unionOfGrants(before?.grants ?? [], user.grants);
  await writeRecord(session, user.name, { group, databases: [...others, { ...access, grants }] });
  await setGrants(account, user.grants, before?.grants ?? []);
  const after = await readAccount(session, user.name);
  const databases = [...others, { ...access, digest: user.digest }];
  const record = { group, databases, fingerprint: after?.fingerprint };
  await writeRecord(session, user.name, record);
  return record;
}
