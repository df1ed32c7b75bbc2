/**
 * Chooses the members that a backup may clone. A joining member needs a donor too, and has priority over the
 * backup. This file does no I/O.
 */

import { readValue } from '../../mysql/agent-protocol/agent-published-values.ts';
import type { ReplaySettings } from '../../mysql/config/read-binlog-replay-settings.ts';
import { newestTimeline } from '../../mysql/group/group-from-majority-view.ts';
import type { SuccessfulReport } from '../../mysql/members-interface.ts';
import { provablyDiffer, tableDigest } from '../../mysql/report/table-definitions-digest.ts';

/** The result of querying one member address. */
export type DonorReply =
  | {
      readonly is: 'member';
      /** The member's `host:port`, as the group knows it. */
      readonly donor: string;
      readonly report: SuccessfulReport;
      /** True if the member is the donor of a running clone. It would refuse a second one. */
      readonly serving: boolean;
      /**
       * The member's settings that affect the result of a binlog replay, such as its system time zone. Absent
       * if the member is not ONLINE, or its MySQL version is too old for backups.
       */
      readonly settings?: ReplaySettings;
    }
  /** The pod exists, but its server does not accept connections yet. */
  | { readonly is: 'starting' }
  | { readonly is: 'silent'; readonly why: string };

export interface DonorChoice {
  /** The possible donors as `host:port`, best first. Empty if no member can serve the backup now. */
  readonly donors: readonly string[];
  /** The reason why the backup should wait, or undefined if it can start. */
  readonly wait: string | undefined;
  /** True if every suitable donor is serving another clone. That always ends, so the wait has no timeout. */
  readonly busy?: boolean;
  /**
   * The settings, such as the system time zone, with which a restore must replay the binary log. They are
   * read from the primary, which writes that log.
   */
  readonly settings?: ReplaySettings;
}

export function chooseDonors(replies: readonly DonorReply[]): DonorChoice {
  // Remove duplicates: a member with an IPv4 and an IPv6 address replies twice.
  const members = replies
    .filter((reply) => reply.is === 'member')
    .filter(
      ({ report }, index, all) => index === all.findIndex((other) => other.report.uuid === report.uuid),
    );
  // A partitioned member reports ONLINE for a while, so require that more than half of the group share its
  // view.
  const quorate = members.filter(({ report: { state, viewId, peers } }) => {
    const agreeing = members.filter(({ report }) => report.viewId === viewId);
    return state === 'ONLINE' && agreeing.length * 2 > peers.length;
  });
  // Use only members on the newest timeline (history of transactions). After the user has accepted a loss of
  // data, the members that were given up may still run a group of their own on the previous timeline.
  const current = newestTimeline(quorate.map(({ report }) => report));
  const online = quorate.filter(({ report }) => newestTimeline([report]) === current);
  if (online.length === 0)
    return { donors: [], wait: `no member is ONLINE in a group with quorum (${describeReplies(replies)})` };

  // A donor must match the primary's table definitions, and its settings that affect DDL, so that the backup
  // has what clients see. While those settings differ, as during a rollout, the same DDL produces different
  // tables or values.
  const primary = online.find(({ report }) => report.role === 'PRIMARY');
  const wanted = tableDigest(primary?.report);
  const settings = (primary ?? online[0])?.settings;
  // While the members are being compared, or are known to differ, only the primary is certain to have the
  // rows that clients see.
  const mayDiffer =
    primary &&
    (online.some(({ report }) => readValue(report.agent, 'member_comparison')) ||
      members.some(({ report }) => showsDifference(report)));
  const alike = (mayDiffer ? [primary] : online)
    .filter(({ report }) => !provablyDiffer(tableDigest(report), wanted))
    .filter((member) => member.settings?.digest === settings?.digest);
  const free = alike.filter(({ serving }) => !serving);
  const [only] = free;
  if (!only)
    return { donors: [], wait: 'each ONLINE member is already the donor of another clone', busy: true };
  const donors = free.toSorted((a, b) => rankOf(a.report) - rankOf(b.report)).map(({ donor }) => donor);
  const ahead = members.find(({ report }) => newestTimeline([report]) > current);
  if (ahead)
    return {
      donors,
      wait: `${ahead.donor} is on a newer timeline than the group, which may have been declared lost`,
    };
  const joining = members.length - online.length + replies.filter(({ is }) => is === 'starting').length;
  const unserved = joining - (alike.length - free.length);
  const wait =
    free.length === 1 && unserved > 0
      ? `a member that wants to join goes first, as ${only.donor} can serve only one of the two`
      : undefined;
  return { donors, wait, ...(settings && { settings }) };
}

/** True if a member cannot apply a transaction, or its agent has found or accepts rows that differ. */
function showsDifference({ applierError, agent }: SuccessfulReport): boolean {
  const { acceptsTables, secondaries = [] } = readValue(agent, 'row_comparison') ?? {};
  return applierError !== undefined || acceptsTables === true || secondaries.some(({ count }) => count > 0);
}

/**
 * Ranks a donor, lowest first: a current secondary, the primary, a lagging secondary. A secondary keeps load
 * off the primary, but a lagging one would give a backup that is older than its timestamp.
 */
const rankOf = ({ role, agent }: SuccessfulReport): number =>
  readValue(agent, 'lag')?.isLagging ? 2 : Number(role === 'PRIMARY');

const describeReplies = (replies: readonly DonorReply[]): string =>
  replies
    .map((reply) => {
      if (reply.is === 'member') return `${reply.donor} is ${reply.report.state}`;
      return reply.is === 'starting' ? 'a server is starting' : reply.why;
    })
    .join(', ') || 'there are no pods';
