/**
 * Compares the primary's accounts with spec.users, if either has changed since the comparison in the status.
 * The comparison computes password hashes, so a reconcile that finds the same checksum skips it.
 */
import { hash } from 'node:crypto';
import { memberOf } from '../../mysql/member-from-pod.ts';
import type { Members } from '../../mysql/members-interface.ts';
import { messageOf } from '../../util/error-message.ts';
import { type UserSources, usersRequestOf } from '../desired/users-request.ts';
import type { Observed, ReviewedAccounts } from './observed.ts';

type Seen = UserSources & Pick<Observed, 'pods' | 'reports' | 'access'>;

export async function reviewIfChanged(
  seen: Seen,
  members: Members,
  signal: AbortSignal,
): Promise<ReviewedAccounts | undefined> {
  const { mysql, pods, reports, access } = seen;
  // Only a member that regards itself as the primary reports a checksum. Two may do so during a failover.
  const [report, rival] = reports.flatMap((one) => (one.answered && one.accountsChecksum ? one : []));
  if (!report?.users || rival || !access) return undefined;
  const { digest } = report.users;
  const checksum = hash('sha256', `${report.accountsChecksum} ${digest}`).slice(0, 16);
  if (checksum === mysql.status?.accounts?.checked) return undefined;
  const wanted = usersRequestOf(seen)?.wanted;
  const pod = pods.find(({ metadata }) => metadata.name === report.name);
  const primary = pod && memberOf(mysql, pod);
  if (!primary || wanted?.digest !== digest) return undefined;
  return members.reviewAccounts(primary, access, wanted, signal).then(
    (review) => ({ ...review, checksum }),
    (error: unknown) => ({ failure: messageOf(error) }),
  );
}
