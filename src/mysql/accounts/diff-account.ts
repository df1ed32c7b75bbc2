/**
 * Compares one account of spec.users or of a MysqlDatabase with its declaration. It does no I/O.
 *
 * The caller says which parts of the declaration are due, which means that the operator may apply them now.
 * A difference in such a part becomes a step, an SQL statement to run. Any other difference was caused by an
 * administrator, so it is left alone and becomes a finding, a message for the status.
 */
import { isDeepStrictEqual } from 'node:util';
import type { AccountFinding, Grant } from '../members-interface.ts';
import { findingsOn } from './account-findings.ts';
import type { AccountStep } from './account-statements.ts';
import { diffGrants, type GrantsDifference, type RecordedGrants } from './diff-grants.ts';
import { canUse, type Grantee, type Grantees } from './effective-privileges.ts';
import { type Spelling, spell } from './level-spelling.ts';
import { filterGrants, includedIn } from './privileges.ts';
import type { AccountState } from './read-live-accounts.ts';

export interface WantedAccount {
  readonly name: string;
  readonly grants: readonly Grant[];
  readonly maxConnections?: number | undefined;
  /** The grants that have left the spec, but stay because stored objects that this user defined need them. */
  readonly kept?: readonly Grant[];
}

/** The parts of the declaration that the operator may apply now, even if that undoes a change made by SQL. */
export interface Due {
  readonly grants: readonly Grant[];
  /** True to grant the privileges that were copied from rows with wildcards again, if they are missing. */
  readonly copies?: boolean;
  /** True to set the declared connection limit. */
  readonly limit?: boolean;
  /** True to unlock the account. It is set only if the operator itself has locked it. */
  readonly unlock?: boolean;
}

export interface AccountToCompare {
  readonly wanted: WantedAccount;
  readonly due: Due;
  readonly recorded: RecordedGrants;
  /** The live account, or undefined if it is about to be created. */
  readonly live: AccountState | undefined;
  /** The roles that are active when the account logs in. */
  readonly roles?: readonly Grantee[] | undefined;
  /** The tables that do not exist, among those on which the operator is about to grant privileges. */
  readonly missingTables?: ReadonlySet<string>;
}

export interface AccountDifference extends Pick<GrantsDifference, 'waiting' | 'during' | 'after'> {
  readonly steps: readonly AccountStep[];
  readonly findings: readonly AccountFinding[];
  /** True if there is neither a step to run nor a copied privilege to record or forget. */
  readonly isSettled: boolean;
}

export const NO_RECORDED_GRANTS: RecordedGrants = { grants: [], copied: [] };

export function diffAccount(
  { wanted, due, recorded, live, roles = [], missingTables = new Set() }: AccountToCompare,
  spelling: Spelling,
): AccountDifference {
  const { grant, revoke, lost, waiting, during, after } = diffGrants(
    {
      wanted: [...wanted.grants, ...(wanted.kept ?? [])],
      due: due.grants,
      recorded,
      copiesAgain: due.copies ?? false,
      held: live?.privileges ?? new Map(),
      missingTables,
    },
    spelling,
  );
  const connections = wanted.maxConnections ?? 0;
  const steps: AccountStep[] = [
    ...(due.limit && connections !== (live?.limit ?? 0) ? [{ do: 'setLimit', connections } as const] : []),
    ...grant.map((one) => ({ do: 'grant', grant: one }) as const),
    ...revoke.map((one) => ({ do: 'revoke', grant: one }) as const),
    // The account is unlocked last, so that no client logs in with privileges that are about to go.
    ...(due.unlock && live?.isLocked ? [{ do: 'unlock' } as const] : []),
  ];
  const findings = live
    ? findingsOn({ wanted, due, live, waiting, lost: unusable(wanted, lost, [live, ...roles], spelling) })
    : [];
  const isSettled = steps.length === 0 && isDeepStrictEqual(after.copied, recorded.copied);
  return { steps, findings, isSettled, waiting, during, after };
}

/**
 * Returns the revoked privileges that no role and no wider grant makes up for, with their levels as the grant
 * tables spell them. A partial revoke of a declared global privilege counts as revoked too.
 */
function unusable(
  wanted: WantedAccount,
  lost: readonly Grant[],
  grantees: Grantees,
  spelling: Spelling,
): Grant[] {
  const isDeclared = includedIn(wanted.grants);
  const restricted = filterGrants(
    grantees[0].restrictions.map(({ Database, Privileges }) => ({
      on: `${Database}.*`,
      privileges: Privileges,
    })),
    (_, privilege) => isDeclared('*.*', privilege),
  );
  return filterGrants([...lost, ...restricted], (level, one) => !canUse(grantees, spelling, level, one)).map(
    ({ on, privileges }) => ({ on: spell(on, spelling), privileges }),
  );
}
