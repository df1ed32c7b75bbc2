/** Finds the members whose logs a search can read, and compares their data with the binlog archive. */
import { isIP } from 'node:net';
import { BinlogDump } from '../../mysql/binlog/stream-from-member.ts';
import { quorateGroup } from '../../mysql/group/group-from-majority-view.ts';
import { timelineOf } from '../../mysql/group/timeline-marker-gtids.ts';
import { contains, count, type GtidSet, parseGtidSet, subtract, union } from '../../mysql/gtid.ts';
import { messageOf } from '../../util/error-message.ts';
import type { ReadLog } from '../archiver/binlog-reader-interface.ts';
import { wasRolledBack } from '../archiver/detect-volume-rollback.ts';
import { queryMembers, targetOf } from '../full/query-members.ts';
import type { BackupJobContext } from '../job/context-and-shared-paths.ts';
import { gtidsAfterSegment, type Segment } from '../repository/index-of-one-segment.ts';
import { type MemberLog, openMemberLog } from './member-files.ts';

export interface MemberLogs {
  /** The logs in order of preference: the most complete first, and a secondary before the primary. */
  readonly logs: readonly MemberLog[];
  /** The transactions that any of the members has executed or received. */
  readonly known: GtidSet;
  /** True if the primary of a group with quorum has answered, so that `known` lacks nothing. */
  readonly isCurrent: boolean;
  /** True if the members' data does not continue the newest segment. */
  readonly isForked: boolean;
}

/**
 * Resolves with the members' logs, or with undefined if none is of use. `newest` is the archive's newest
 * segment, which must have been read before. `note` receives the reasons why members are left out.
 */
export async function findMembers(
  { settings, clock, signal }: Pick<BackupJobContext, 'settings' | 'clock' | 'signal'>,
  newest: Segment | undefined,
  note: (text: string) => void,
): Promise<MemberLogs | undefined> {
  const now = clock().getTime() * 1_000;
  const replies = await queryMembers(settings.donors, settings, signal);
  const answered = replies.filter((reply) => reply.is === 'member');
  if (answered.length === 0) {
    const whys = replies.map((reply) => (reply.is === 'silent' ? reply.why : 'a member is starting'));
    if (whys.length > 0) note(`no member has answered (${whys.join('; ')})`);
    return undefined;
  }
  const group = quorateGroup(
    answered.map(({ report }) => report),
    undefined,
  );
  const all = answered.map((reply) => ({ ...reply, executed: parseGtidSet(reply.report.executed) }));
  // Members outside a group may have diverged, so only the most advanced one is read when there is no group.
  const chosen = group
    ? all.filter(({ report }) => group.reporters.includes(report))
    : all.toSorted((a, b) => byProgress(a.executed, b.executed)).slice(-1);
  const known = union(...chosen.flatMap(({ executed, report }) => [executed, parseGtidSet(report.received)]));
  const isCurrent = chosen.some(({ report }) => report.uuid === group?.primary);
  if (
    newest &&
    !isCurrent &&
    timelineOf(known) <= newest.history &&
    !contains(known, gtidsAfterSegment(newest))
  ) {
    note('no primary has answered, and the other members are behind the bucket');
    return undefined;
  }
  const opened = await Promise.all(
    chosen.map(async ({ donor, report }, ordinal) => {
      const { name, port } = splitDonor(donor);
      try {
        const target = { ...(await targetOf({ host: report.name, port }, settings)), name };
        const log = await openMemberLog(target, now, signal);
        const member = { name, ordinal, address: target.host, host: target.host };
        const { executed } = log;
        const sources = {
          executed,
          common: executed,
          known,
          members: [{ member, version: report.version, executed }],
        };
        const read: ReadLog = (_, ...request) => new BinlogDump(target, ...request);
        const isForked =
          newest !== undefined &&
          (newest.history !== timelineOf(known) ||
            (await wasRolledBack(newest, sources, async () => sources, read, signal)));
        return [
          { log, isForked, lag: count(subtract(known, executed)), isPrimary: report.uuid === group?.primary },
        ];
      } catch (error) {
        signal.throwIfAborted();
        note(`the log of ${name} could not be read: ${messageOf(error)}`);
        return [];
      }
    }),
  );
  const usable = opened.flat().sort((a, b) => a.lag - b.lag || Number(a.isPrimary) - Number(b.isPrimary));
  if (usable.length === 0) return undefined;
  return {
    logs: usable.map(({ log }) => log),
    known,
    isCurrent,
    isForked: usable.some((one) => one.isForked),
  };
}

const byProgress = (a: GtidSet, b: GtidSet): number =>
  timelineOf(a).localeCompare(timelineOf(b)) || count(a) - count(b);

/** Returns the port in `host:port`, and the pod's name, with which a member's host name begins. */
function splitDonor(donor: string): { readonly name: string; readonly port: number } {
  const colon = donor.lastIndexOf(':');
  const host = donor.slice(0, colon);
  return { name: isIP(host) ? host : host.replace(/\..*/, ''), port: Number(donor.slice(colon + 1)) };
}
