/** Plans the steps for one user of a MysqlDatabase from the difference of its account. It does no I/O. */
import { fieldOf } from '../../api/spec-users.ts';
import { statementFor } from '../accounts/account-statements.ts';
import type { AccountFinding } from '../members-interface.ts';
import { diffAccess } from './diff-access.ts';
import type { PlannedAccount, ServerState, TenantStep } from './plan-types.ts';
import type { TenantProblem } from './tenants-interface.ts';

type SetUser = Extract<TenantStep, { do: 'setUser' }>;

interface UserPlan {
  readonly steps: readonly TenantStep[];
  readonly trouble?: TenantProblem | undefined;
  readonly warnings: readonly string[];
  /** Status sentences on why the user may be unable to log in until the steps have run. */
  readonly faults: readonly string[];
}

/** The findings with which a user cannot log in. */
const LOGIN_FAULTS: ReadonlySet<AccountFinding['cause']> = new Set([
  'PasswordExpired',
  'Shadowed',
  'Authentication',
]);

/** `isUnanswered` is true if the MysqlDatabase is among `WantedTenants.unanswered`. */
export function planUser(
  wanted: Omit<SetUser, 'do' | 'isRetry' | 'unlocks'>,
  account: PlannedAccount | undefined,
  live: ServerState['live'],
  isUnanswered: boolean,
): UserPlan {
  const { user, database } = wanted;
  const { record, isLocked = false } = account ?? {};
  const access = account?.databases?.find((one) => one.database === database);
  const isRetry = access?.digest === user.digest;
  const { unlocks, first } = planLock(account, isUnanswered);
  const setUser: SetUser = { do: 'setUser', ...wanted, unlocks, isRetry };
  if (isLocked && !unlocks) {
    const message = `${fieldOf('users', user)}: an administrator has locked its account. To restore access, the Mysql's owner runs "${statementFor(user.name, { do: 'unlock' })}".`;
    // The account still follows edits, so that its password and its Secret stay the same.
    return {
      steps: isRetry ? first : [...first, setUser],
      trouble: { reason: 'UserLocked', message },
      warnings: [],
      faults: [message],
    };
  }
  const isProven = access?.provenDigest === user.digest && !isLocked && (record?.lock ?? 'none') === 'none';
  // The proof covers the password and the limit, but only three of the privileges.
  const { isSettled = true, findings = [] } = live
    ? diffAccess({ ...user, maxConnections: account?.limit }, database, record, live)
    : {};
  const isDone = isProven && isSettled;
  const named = ({ message }: Pick<AccountFinding, 'message'>) => `${fieldOf('users', user)}: ${message}`;
  // While the account is being updated, name only what the update cannot change.
  const warnings = findings
    .filter(({ cause }) => isDone || ['Shadowed', 'OtherHost', 'Authentication'].includes(cause))
    .map(named);
  const faults = findings.filter(({ cause }) => LOGIN_FAULTS.has(cause)).map(named);
  if (!account) faults.push(named({ message: 'it has no account.' }));
  else if (faults.length === 0 && isRetry && !isDone && !isLocked)
    faults.push(named({ message: 'its account was changed by SQL, or has not passed its test login.' }));
  return { steps: isDone ? [] : [...first, setUser], warnings, faults };
}

/**
 * True if the account has an administrator's lock. A copied account was locked by its restore or seed, so
 * only its record can show such a lock.
 */
export const hasAdministratorLock = ({ isLocked, record, copy }: PlannedAccount): boolean =>
  isLocked && (record?.lock === 'administrator' || (record?.lock === 'none' && !copy));

/** Decides whether any lock on the account is the operator's, and records that if the record does not say. */
function planLock(
  account: PlannedAccount | undefined,
  isUnanswered: boolean,
): { unlocks: boolean; first: TenantStep[] } {
  // An account without a record was just created.
  if (!account?.record) return { unlocks: true, first: [] };
  const { name, isLocked, record, copy } = account;
  // The same plan may lock a copied account, in order to recreate it.
  if (!isLocked) return { unlocks: copy !== undefined, first: [] };
  const unlocks = record.lock === undefined && !copy ? isUnanswered : !hasAdministratorLock(account);
  const lock = unlocks ? 'operator' : 'administrator';
  return { unlocks, first: copy || record.lock === lock ? [] : [{ do: 'recordLock', name, lock }] };
}
