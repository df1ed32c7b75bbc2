/**
 * Creates, updates and drops the account of a user in spec.users. The account's JSON attribute records what
 * the operator has applied. So the operator revokes only the privileges that it has granted itself, and can
 * resume an interrupted update.
 */
import type { Grant, WantedUsers } from '../members-interface.ts';
import { serverError } from '../sql/classify-errors.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { quoteText } from '../sql/quote.ts';
import { type AccountStep, accountOf, runStep } from './account-statements.ts';
import type { DeclaredAccount } from './declared-accounts.ts';
import { readCrossDatabaseReferences } from './definer-cross-database-references.ts';
import { diffAccount, NO_RECORDED_GRANTS } from './diff-account.ts';
import { spell } from './level-spelling.ts';
import { filterGrants, grantsWithout, includedIn } from './privileges.ts';
import { setPassword } from './set-password.ts';
import {
  describeObjects,
  objectsAtRiskFromGrantChange,
  REDEFINE_ADVICE,
  type StoredObjects,
} from './stored-objects-and-definers.ts';

/** Tries a login, and returns true if the server accepts the password. */
export type PasswordCheck = (user: string, password: string) => Promise<boolean>;

export const RETRY_ADVICE = 'To ask again, remove the entry, wait for the status to change, and add it again';

/**
 * Locks the account. If an administrator has locked it already, the lock is not recorded as the operator's,
 * so that the operator never unlocks it.
 */
async function lock(session: MemberSession, { user, live }: DeclaredAccount): Promise<void> {
  const given = { digest: null, ...(!live?.isLocked && { locked: true }) };
  await session.server.query(
    `ALTER USER ${accountOf(user.name)} ACCOUNT LOCK ATTRIBUTE ${quoteText(JSON.stringify({ given }))}`,
  );
}

/**
 * Locks the account of a user with `ensure: absent`, if the operator has set that account up. A drop happens
 * only when the entry is new, but the lock is set every time, because restored or replicated data may still
 * have an account that was dropped on the original Mysql.
 */
export async function lockIfDeclared(session: MemberSession, account: DeclaredAccount): Promise<undefined> {
  if (account.given?.digest !== undefined) await lock(session, account);
}

/**
 * Drops the account. If it is the definer of stored objects, it is only locked, so that they keep working,
 * and the reason is returned.
 */
export async function dropUser(
  session: MemberSession,
  account: DeclaredAccount,
  defined: readonly StoredObjects[],
): Promise<string | undefined> {
  if (!account.given || defined.length === 0)
    return void (await session.server.query(`DROP USER IF EXISTS ${accountOf(account.user.name)}`));
  await lock(session, account);
  return `it is locked but not dropped, as it is the definer of ${describeObjects(defined)}: ${REDEFINE_ADVICE}`;
}

/**
 * Finds the privileges that the spec has removed, but that the triggers, views, routines or events defined by
 * this user may still need. If there are any, returns them with a message for the status.
 */
export async function keepDefinerGrants(
  session: MemberSession,
  { user, given }: DeclaredAccount,
  own: readonly StoredObjects[],
): Promise<{ readonly kept: readonly Grant[]; readonly why?: string }> {
  const before = given?.grants ?? [];
  const change = { defined: own, before, after: user.grants };
  const defined = [...own, ...(await readCrossDatabaseReferences(session.server, [change]))];
  const kept = before.filter(
    (grant) => objectsAtRiskFromGrantChange(defined, [grant], user.grants).length > 0,
  );
  if (kept.length === 0) return { kept };
  return {
    kept: grantsWithout(kept, user.grants),
    why: `it keeps its privileges, as it is the definer of ${describeObjects(objectsAtRiskFromGrantChange(defined, kept, user.grants))}: ${REDEFINE_ADVICE}. ${RETRY_ADVICE}`,
  };
}

/** Creates the account with the user's password, or changes the password of an existing account. */
export async function applyPassword(
  session: MemberSession,
  { user: { name: user, password = '' }, live, given }: DeclaredAccount,
  { keyId, givenOnCopy = [], published }: WantedUsers,
  admits: PasswordCheck,
): Promise<undefined> {
  if (!live)
    return void (await session.server.query(
      `CREATE USER IF NOT EXISTS ${accountOf(user)} IDENTIFIED BY ${quoteText(password)}`,
    ));
  await setPassword(session, live, {
    user,
    password,
    retainsOld: !givenOnCopy.includes(user) || (given?.keyId ?? keyId) === keyId,
    published: published?.[user],
    admits: () => admits(user, password),
  });
}

/** MySQL's error number for a missing table (ER_NO_SUCH_TABLE). */
const NO_SUCH_TABLE = 1146;

export interface GrantsOutcome {
  /**
   * The privileges that the operator should have granted, but that wait for a table or whose GRANT failed.
   */
  readonly pending: readonly Grant[];
  /** The server's errors for the statements that failed. The other statements were still run. */
  readonly errors: readonly unknown[];
}

/**
 * Applies the account's grants, limit and lock. `kept` are recorded privileges that must not be revoked. They
 * are never granted either, because they come from the account's attribute, which the user can forge.
 */
export async function applyGrants(
  session: MemberSession,
  { user, live, given, due, spelling, missingTables }: DeclaredAccount,
  kept: readonly Grant[],
  { hasPassword, keyId }: { readonly hasPassword: boolean; readonly keyId: string | undefined },
): Promise<GrantsOutcome> {
  const { steps, isSettled, waiting, during, after } = diffAccount(
    { wanted: { ...user, kept }, due, recorded: given ?? NO_RECORDED_GRANTS, live, missingTables },
    spelling,
  );
  const digest = hasPassword && kept.length + waiting.length === 0 ? user.digest : '';
  const isRecorded = given?.digest === digest && (digest !== '' || !due.password);
  if (isSettled && isRecorded && grantsWithout(after.grants, [...given.grants, ...waiting]).length === 0)
    return { pending: waiting, errors: [] };

  const record = (fields: object) => mergeAttribute(session, quoteText(user.name), { given: fields });
  // The grants are recorded before they are made, so that they are still known as the operator's after a
  // crash. The record has no digest until the update is complete, which is how the next run notices an
  // interruption.
  if (steps.length > 0)
    await record({
      digest: null,
      ...during,
      settled: grantsWithout(user.grants, due.grants),
      ...(user.maxConnections && { limited: true }),
    });
  const failed = await runSteps(session, user.name, steps);
  const isUngranted = includedIn(failed.flatMap(({ step }) => (step.do === 'grant' ? step.grant : [])));
  const pending = [
    ...waiting,
    ...filterGrants(user.grants, (level, one) => isUngranted(spell(level, spelling), one)),
  ];
  const { grants, copied } = failed.some(({ step }) => step.do === 'revoke') ? during : after;
  await record({
    digest: failed.length > 0 ? '' : digest,
    grants: grantsWithout(grants, pending),
    copied,
    settled: null,
    locked: null,
    limited: user.maxConnections ? true : null,
    ...(hasPassword && { keyId }),
  });
  // A table that was dropped during this update causes no error. Its grant waits, as for any missing table.
  return {
    pending,
    errors: failed.map(({ error }) => error).filter((error) => serverError(error) !== NO_SUCH_TABLE),
  };
}

/**
 * Runs the steps, and returns the GRANTs and REVOKEs that the server has refused. Any other error is thrown.
 */
async function runSteps({ server }: MemberSession, user: string, steps: readonly AccountStep[]) {
  const failed: { readonly step: AccountStep; readonly error: unknown }[] = [];
  for (const step of steps)
    await runStep(server, user, step).catch((error: unknown) => {
      if (!('grant' in step) || serverError(error) === undefined) throw error;
      failed.push({ step, error });
    });
  return failed;
}

/** Merges these keys into an account's JSON attribute. `name` is the user name as a quoted SQL string. */
export async function mergeAttribute(
  { server }: MemberSession,
  name: string,
  attribute: object,
): Promise<void> {
  await server.query(`ALTER USER ${name}@'%' ATTRIBUTE ${quoteText(JSON.stringify(attribute))}`);
}
