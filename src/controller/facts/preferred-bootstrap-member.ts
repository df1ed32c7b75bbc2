/**
 * Decides whether the member that `spec.primary` names may bootstrap the group. If another member does, a
 * switchover follows and drops the clients that have only just connected.
 */

import type { BootstrapRecord, MysqlSpec, MysqlStatus } from '../../api/mysql.ts';
import { isDiskBlocker } from '../../mysql/agent-protocol/write-blocker-reasons.ts';
import { compareVersions } from '../../mysql/dialect-for-version.ts';
import type { MemberView, RespondingMember } from './member-view.ts';
import { harmOf } from './unsafe-settings.ts';

interface RecordInput {
  readonly spec: MysqlSpec;
  readonly replicas: number;
  readonly memberViews: readonly MemberView[];
}

/**
 * Sets `done` in `status.bootstrap` once that bootstrap can no longer be running, because its member is in
 * the group or no pod is left. Only then may the member in `spec.primary` replace the recorded one for the
 * next bootstrap, so the flag is not set without `spec.primary`.
 */
export function withBootstrapMarkedDone(
  record: BootstrapRecord | undefined,
  { spec, replicas, memberViews }: RecordInput,
): BootstrapRecord | undefined {
  if (!record || spec.primary === undefined || record.history || record.standalone || record.growth)
    return record;
  const hasEnded =
    (replicas === 0 && memberViews.length === 0) ||
    memberViews.some(({ name, steady }) => steady && name === record.member);
  return hasEnded ? { ...record, done: true } : record;
}

/**
 * Returns the preferred primary if it can safely bootstrap the group. `candidates` are the members that have
 * every transaction.
 */
export function preferredBootstrapMember(
  candidates: readonly RespondingMember[],
  members: readonly MemberView[],
  primary: number | undefined,
  status: MysqlStatus | undefined,
): RespondingMember | undefined {
  const wanted = candidates.find(({ ordinal }) => ordinal === primary);
  if (!wanted || !status?.bootstrap?.done) return undefined;
  const { version, refused } = wanted.report;
  // A member with an older MySQL version could not join a group that a newer one has bootstrapped.
  const isNewer = members.some((other) => other.version && compareVersions(other.version, version) < 0);
  // In these cases, members with equal GTID sets may still have different rows.
  const mayDiffer =
    status.differingTables !== undefined ||
    status.unloggedWrites?.signs !== undefined ||
    status.unloggedWrites?.differences?.some(({ name }) => name === wanted.name) ||
    status.settings?.unsafe?.some((one) => one.member === wanted.name && harmOf(one) === 'skipped');
  const hasVolumeTrouble = isDiskBlocker(wanted.blocker) || wanted.disk !== undefined;
  return isNewer || mayDiffer || refused || hasVolumeTrouble ? undefined : wanted;
}
