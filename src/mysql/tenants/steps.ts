/** The steps of a plan as statements. Each can be cut short and repeated. */

import { admits, logIn } from '../accounts/login.ts';
import {
  type AccountRecord,
  type LiveAccount,
  MARK,
  readAccounts,
  writeOwner,
  writeRecord,
} from '../accounts/owners.ts';
import {
  changePassword,
  grantsWith,
  schemaPattern,
  setDatabase,
  setGrants,
  setLimit,
  unlessGone,
} from '../accounts/users.ts';
import type { Target } from '../sql/connect.ts';
import type { MemberSession } from '../sql/member.ts';
import { quoteName, quoteText } from '../sql/quote.ts';
import type { Step } from './plan.ts';
import { endStaleSessions } from './sessions.ts';

export interface Primary {
  readonly session: MemberSession;
  /** The same server, for logins. */
  readonly target: Target;
  readonly group: string;
}

export async function carryOut(step: Step, primary: Primary): Promise<void> {
  const { session } = primary;
  switch (step.do) {
    case 'own':
      return writeOwner(session, step.owner);
    case 'createDatabase':
    case 'dropDatabase':
      return setDatabase(session, { name: step.name, absent: step.do === 'dropDatabase' });
    case 'lock':
      return void (await session.server.query(`ALTER USER ${quoteText(step.name)}@'%' ACCOUNT LOCK`));
    case 'dropUser':
      return void (await session.server.query(`DROP USER IF EXISTS ${quoteText(step.name)}@'%'`));
    case 'revoke':
      return revoke(session, (await readAccounts(session, step.name))[0]);
    case 'setUser':
      return setAndLogIn(step, primary);
  }
}

async function revoke(session: MemberSession, account: LiveAccount | undefined): Promise<void> {
  if (!account?.record?.pattern) return;
  const {
    name,
    record: { group, pattern },
  } = account;
  await session.server
    .query(`REVOKE ALL ON ${quoteName(pattern)}.* FROM ${quoteText(name)}@'%'`)
    .catch(unlessGone);
  await writeRecord(session, name, { group });
}

type SetUser = Extract<Step, { do: 'setUser' }>;

async function setAndLogIn(step: SetUser, primary: Primary): Promise<void> {
  const { session, target, group } = primary;
  const { name, password = '', digest } = step.user;
  const login = { ...target, user: name, password };
  let [live] = await readAccounts(session, name);
  const isAsRecorded = live?.record?.fingerprint === live?.fingerprint;
  if (live?.record && live.record.group !== group && !isAsRecorded) {
    // a follower's account is as old as its seed, when the name may have been somebody else's
    await carryOut({ do: 'dropUser', name }, primary);
    await endStaleSessions(session);
    live = undefined;
  }
  // so a login that keeps failing causes no writes
  const record =
    isAsRecorded && live?.record?.digest === digest
      ? live.record
      : await setAccount(step, live, login, primary);
  if (live?.isLocked) await session.server.query(`ALTER USER ${quoteText(name)}@'%' ACCOUNT UNLOCK`);
  await logIn(login, step.database);
  await writeRecord(session, name, { ...record, hasLoggedIn: true });
}

async function setAccount(
  { user, database }: SetUser,
  live: LiveAccount | undefined,
  login: Target,
  { session, group }: Primary,
): Promise<AccountRecord> {
  const { server } = session;
  const account = { session, name: quoteText(user.name), grantSchema: await schemaPattern(session) };
  const identified = `${account.name}@'%' IDENTIFIED BY ${quoteText(login.password)}`;
  // this fails if somebody has made such an account since the plan
  if (!live?.namespace) await server.query(`CREATE USER ${identified} ${MARK}`);
  if (live || user.maxConnections) await setLimit(account, user.maxConnections);
  if (live && !(await admits(login))) await changePassword(session, identified);
  const place = { group, database, pattern: account.grantSchema(database) };
  const hasMoved = live?.record?.pattern !== place.pattern;
  if (hasMoved) await revoke(session, live);
  const before = (!hasMoved && live?.record?.grants) || [];
  await writeRecord(session, user.name, { ...place, grants: grantsWith(before, user.grants) });
  await setGrants(account, user.grants, before);
  const [after] = await readAccounts(session, user.name);
  const record = { ...place, grants: user.grants, digest: user.digest, fingerprint: after?.fingerprint };
  await writeRecord(session, user.name, record);
  return record;
}
