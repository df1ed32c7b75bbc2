/** Which members a backup may copy from. Pure. A member that wants to join needs a donor, too, and goes first. */

import type { ReplaySettings } from '../../mysql/config/replay-settings.ts';
import { newestTimeline } from '../../mysql/group/group.ts';
import type { MemberAnswer } from '../../mysql/members.ts';
import { readValue } from '../../mysql/protocol/values.ts';
import { provablyDiffer, tableDigest } from '../../mysql/report/table-digest.ts';

/** What one address of the cluster says. */
export type Reply =
  | {
      readonly is: 'member';
      /** `host:port`, as the other members know it. */
      readonly donor: string;
      readonly answer: MemberAnswer;
      /** Somebody copies from it now. It refuses a second one. */
      readonly serving: boolean;
      /** Undefined: it is not ONLINE, or too old for backups. */
      readonly settings?: ReplaySettings;
    }
  /** There is a pod, and its server will listen soon. */
  | { readonly is: 'starting' }
  | { readonly is: 'silent'; readonly why: string };

export interface Choice {
  /** Best first. Empty: nobody can serve the backup now. */
  readonly donors: readonly string[];
  /** Why the backup should wait, in words. Undefined: it need not. */
  readonly wait: string | undefined;
  /** All that could serve it are busy. That ends by itself, however long it takes. */
  readonly busy?: boolean;
  /** Those of the primary, which writes the log. */
  readonly settings?: ReplaySettings;
}

export function chooseDonors(replies: readonly Reply[]): Choice {
  // with an IPv4 and an IPv6 address, a member answers twice
  const members = replies
    .filter((reply) => reply.is === 'member')
    .filter(
      ({ answer }, index, all) => index === all.findIndex((other) => other.answer.uuid === answer.uuid),
    );
  // a member that was cut off believes for a while that it is well: more than half of the group must hold its view
  const quorate = members.filter(({ answer: { state, viewId, peers } }) => {
    const agreeing = members.filter(({ answer }) => answer.viewId === viewId);
    return state === 'ONLINE' && agreeing.length * 2 > peers.length;
  });
  // members that were given up may have kept a group, on the timeline before
  const current = newestTimeline(quorate.map(({ answer }) => answer));
  const online = quorate.filter(({ answer }) => newestTimeline([answer]) === current);
  if (online.length === 0)
    return { donors: [], wait: `no member is ONLINE in a group with quorum (${said(replies)})` };

  // a backup is to have the tables that clients see, and their values: with other settings, as during a rollout, DDL gives other ones
  const primary = online.find(({ answer }) => answer.role === 'PRIMARY');
  const wanted = tableDigest(primary?.answer);
  const settings = (primary ?? online[0])?.settings;
  // while the members are compared, or differ, only the primary is certain to have the rows that clients see
  const mayDiffer = primary && online.some(({ answer }) => readValue(answer.agent, 'member_comparison'));
  const alike = (mayDiffer ? [primary] : online)
    .filter(({ answer }) => !provablyDiffer(tableDigest(answer), wanted))
    .filter((member) => member.settings?.digest === settings?.digest);
  const free = alike.filter(({ serving }) => !serving);
  const [only] = free;
  if (!only)
    return { donors: [], wait: 'each ONLINE member is already the donor of another clone', busy: true };
  const donors = free.toSorted((a, b) => rankOf(a.answer) - rankOf(b.answer)).map(({ donor }) => donor);
  const ahead = members.find(({ answer }) => newestTimeline([answer]) > current);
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

/** The primary has enough to do, but the copy of a lagging secondary would be older than its time says. */
const rankOf = ({ role, agent }: MemberAnswer): number =>
  readValue(agent, 'lag')?.isLagging ? 2 : Number(role === 'PRIMARY');

const said = (replies: readonly Reply[]): string =>
  replies
    .map((reply) => {
      if (reply.is === 'member') return `${reply.donor} is ${reply.answer.state}`;
      return reply.is === 'starting' ? 'a server is starting' : reply.why;
    })
    .join(', ') || 'there are no pods';
