/**
 * Compares the wanted, the recorded and the live state of one account, for spec.users and for MysqlDatabases.
 * It does no I/O. A difference that is due becomes a step. Any other is somebody else's doing, and becomes a
 * finding.
 */
import { isDeepStrictEqual } from 'node:util';
import type { AccountFinding, Grant } from '../members-interface.ts';
import { findingsOn } from './account-findings.ts';
import type { AccountStep } from './account-statements.ts';
import { diffGrants, type GrantsDifference, type RecordedGrants, type Spelling } from './diff-grants.ts';
import type { AccountState } from './read-live-accounts.ts';

export interface WantedAccount {
  readonly name: string;
  readonly grants: readonly Grant[];
  readonly maxConnections?: number | undefined;
  /** Recorded grants that are no longer wanted, but stay because stored objects need them. */
  readonly kept?: readonly Grant[];
}

/** The parts of the wanted account that the operator may apply, even if that gives access back. */
export interface Due {
  readonly grants: readonly Grant[];
  /** True to grant the privileges that were copied from rows with wildcards again, if they are missing. */
  readonly copies?: boolean;
  readonly limit?: boolean;
  /** True if any lock on the account is the operator's own. */
  readonly unlock?: boolean;
}

export interface AccountToCompare {
  readonly wanted: WantedAccount;
  readonly due: Due;
  readonly recorded: RecordedGrants;
  /** The live account, or undefined if it is about to be created. */
  readonly live: AccountState | undefined;
  /** The levels of the due grants whose table does not exist. */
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
  { wanted, due, recorded, live, missingTables = new Set() }: AccountToCompare,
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
  const findings = live ? findingsOn({ wanted, due, live, lost, waiting }) : [];
  const isSettled = steps.length === 0 && isDeepStrictEqual(after.copied, recorded.copied);
  return { steps, findings, isSettled, waiting, during, after };
}
