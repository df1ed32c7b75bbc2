/**
 * Determines what the pooler still needs on the primary, such as its account and grants. The result is a
 * request to create the missing objects, or the reason why they cannot be created.
 */
import { POOLER_KEY, SECRET_KEY, valueIn } from '../../../api/secret-keys-and-values.ts';
import { describeHolder } from '../../../mysql/activity/describe-lock-holders.ts';
import { dialectFor } from '../../../mysql/dialect-for-version.ts';
import type { PoolerRequest, PoolerSetup } from '../../../mysql/members-interface.ts';
import { keyedDigest } from '../../desired/detect-object-drift.ts';
import type { MemberLock } from '../../facts/locks-blocking-user-changes.ts';
import type { MemberView } from '../../facts/member-view.ts';
import type { Observed } from '../../observe/observed.ts';

export interface PoolerServer {
  readonly primary: MemberView | undefined;
  /** True if the Mysql accepts no writes, because of spec.readOnly or because it is a follower. */
  readonly readOnly: boolean;
  /** True if unlogged writes may have left the members with different accounts. */
  readonly mayDiffer: boolean;
  /** The lock that currently blocks all account management statements, if there is one. */
  readonly accountsLock?: MemberLock | undefined;
}

export interface SetupNeed {
  readonly request?: PoolerRequest;
  /**
   * True if the setup of the pooler's account and grants is postponed, because its statements would wait for
   * a lock.
   */
  readonly awaitsLock?: boolean;
  /**
   * Warnings for the PoolerReady message about what the pooler lacks on the primary, and why. Empty if
   * `request` is about to create it.
   */
  readonly warnings: readonly string[];
}

const OLD_SERVER =
  'Nothing is shared and a switchover is not hidden, because that needs MySQL 8.0.21 or later.';

export function setupNeedOf(
  observed: Observed,
  { primary, readOnly, mayDiffer, accountsLock }: PoolerServer,
): SetupNeed {
  const { mysql, children } = observed;
  const report = primary?.report;
  if (report && !dialectFor(report.version).users) return { warnings: [OLD_SERVER] };
  const key = valueIn(children.secret, SECRET_KEY.operator);
  const password = valueIn(children.secret, POOLER_KEY);
  const setup = report?.poolerSetup;
  if (!setup || !key || !password) return { warnings: [] };

  const digest = keyedDigest(key, [POOLER_KEY, password]);
  const account = setup.accountDigest === digest ? undefined : { password, digest };
  const lacksGate = !setup.hasGate || account !== undefined;
  const because = (cause: string): SetupNeed => ({ warnings: effectsOf(setup, lacksGate, cause) });
  if (readOnly) return because(mysql.spec.readOnly ? 'spec.readOnly is set' : 'a follower takes no writes');

  // A GRANT to an account that exists only on the primary would stop replication on the other members.
  const grantTo = mayDiffer ? [] : setup.ungranted;
  if (setup.probe === 'proven' && !lacksGate && grantTo.length === 0)
    return because('writes may have bypassed the binary log');
  // The request's ID covers these inputs, so that a rejected request is retried only after one of them
  // changes.
  const lacks = [setup.probe, setup.hasGate, account?.digest, grantTo];
  const id = keyedDigest(key, [lacks, mysql.metadata.generation, report.version, primary?.pod?.metadata.uid]);
  if (setup.refusal?.requestId === id) return because(`the server refuses: ${setup.refusal.why}`);
  if (accountsLock)
    return {
      ...because(
        `the setup waits for a lock of ${describeHolder(accountsLock.holder)} on ${accountsLock.member}`,
      ),
      awaitsLock: true,
    };
  return { request: { id, account, grantTo }, warnings: [] };
}

function effectsOf(setup: PoolerSetup, lacksGate: boolean, cause: string): readonly string[] {
  const effects = [...ofProbe(setup), ...(lacksGate ? ['a switchover is not hidden'] : [])].join(' and ');
  return effects ? [`${effects.charAt(0).toUpperCase()}${effects.slice(1)}, because ${cause}.`] : [];
}

function ofProbe({ probe, ungranted, hasGrants }: PoolerSetup): readonly string[] {
  if (probe === 'missing' || (ungranted.length > 0 && !hasGrants)) return ['nothing is shared'];
  return [
    ...(ungranted.length > 0 ? ['nothing is shared for accounts that lack the probe'] : []),
    ...(probe === 'unproven' && hasGrants ? ['the probe is not proven on this version of MySQL'] : []),
  ];
}
