/** When the member that spec.primary names bootstraps. Otherwise a switchover follows, which drops the clients that have only just connected. */

import type { BootstrapRecord, MysqlSpec, MysqlStatus } from '../../api/mysql.ts';
import { compareVersions } from '../../mysql/dialect.ts';
import { isOfDisk } from '../../mysql/protocol/blocker.ts';
import type { Answering, MemberView } from './member-view.ts';
import { harmOf } from './settings.ts';

interface Known {
  readonly spec: MysqlSpec;
  readonly replicas: number;
  readonly memberViews: readonly MemberView[];
}

/** The recorded bootstrap cannot be running any more once its member is in the group, or no pod is left. The next choice removes the note. */
export function withEndNoted(
  record: BootstrapRecord | undefined,
  { spec, replicas, memberViews }: Known,
): BootstrapRecord | undefined {
  if (!record || spec.primary === undefined || record.history || record.standalone || record.growth)
    return record;
  const hasEnded =
    (replicas === 0 && memberViews.length === 0) ||
    memberViews.some(({ name, steady }) => steady && name === record.member);
  return hasEnded ? { ...record, done: true } : record;
}

/** `candidates` have every transaction. */
export function preferredStarter(
  candidates: readonly Answering[],
  members: readonly MemberView[],
  primary: number | undefined,
  status: MysqlStatus | undefined,
): Answering | undefined {
  const wanted = candidates.find(({ ordinal }) => ordinal === primary);
  if (!wanted || !status?.bootstrap?.done) return undefined;
  const { version, refused } = wanted.answer;
  // an older member could not join its group
  const isNewer = members.some((other) => other.version && compareVersions(other.version, version) < 0);
  // equal GTIDs do not mean equal rows then
  const mayDiffer =
    status.differingTables !== undefined ||
    status.unloggedWrites?.signs !== undefined ||
    status.unloggedWrites?.differences?.some(({ name }) => name === wanted.name) ||
    status.settings?.unsafe?.some((one) => one.member === wanted.name && harmOf(one) === 'skipped');
  return isNewer || mayDiffer || refused || isOfDisk(wanted.blocker) ? undefined : wanted;
}
