/**
 * Who is in the group, from the view of its majority and never from one member's view of itself: a member that was paused
 * believes for seconds that it is the writable primary, and the survivor of a lost majority says ONLINE while writes hang.
 */
import { parseGtidSet } from '../gtid.ts';
import type { MemberAnswer, MemberReport, Peer } from '../members.ts';
import { timelineOf, UNMARKED } from './timeline.ts';

/** A view in which more than half of the members answered and agree. */
export interface Group {
  readonly viewId: string;
  /** All members of the view, as the majority sees them. */
  readonly peers: readonly Peer[];
  /** The answers of the members that hold this view. */
  readonly reporters: readonly MemberAnswer[];
  /** uuid of the primary; undefined in the moment when none is elected. */
  readonly primary: string | undefined;
}

/** Whether the first one is a later view of the same group: `group:8` after `group:7`. */
export function isLaterView(one: string, other: string): boolean {
  const [[group, number], [otherGroup, otherNumber]] = [one.split(':'), other.split(':')];
  return group === otherGroup && Number(number) > Number(otherNumber);
}

/** Members that say that they take part in some group. */
export const inSomeGroup = (answer: MemberAnswer): boolean =>
  answer.viewId !== undefined && answer.state !== 'OFFLINE' && answer.state !== 'ERROR';

/** The newest timeline that one of these members is on. */
export const newestTimeline = (answers: readonly MemberAnswer[]): string =>
  answers
    .map(({ executed }) => timelineOf(parseGtidSet(executed)))
    .sort()
    .at(-1) ?? UNMARKED;

/**
 * The quorate view; undefined when there is none. A reporter counts for its view when it is up in its own eyes and sees
 * more than half of the peers reachable. Of two quorate views the one on the newer timeline wins: it was started when the other one was
 * given up. Then the larger one, the one with the member that `preferred` names, and the one with the first reporter.
 */
export function quorateGroup(
  reports: readonly MemberReport[],
  preferred: string | undefined,
): Group | undefined {
  const views = Map.groupBy(
    reports
      .filter((report) => report.answered)
      .filter((answer) => inSomeGroup(answer) && seesMajority(answer)),
    (answer) => answer.viewId ?? '',
  );
  const groups = [...views].map(([viewId, reporters]) => toGroup(viewId, reporters));
  const quorate = groups.filter((group) => group.reporters.length * 2 > group.peers.length);
  if (quorate.length < 2) return quorate[0] ?? groups.find((group) => isBeingLeft(group, reports));
  const newest = newestTimeline(quorate.flatMap(({ reporters }) => reporters));
  const current = quorate.filter(({ reporters }) => newestTimeline(reporters) === newest);
  const rank = (group: Group) =>
    group.peers.length * 2 + (group.reporters.some((reporter) => reporter.name === preferred) ? 1 : 0);
  return current.reduce<Group | undefined>(
    (best, next) => (!best || rank(next) > rank(best) ? next : best),
    undefined,
  );
}

/**
 * A member whose applier fails says ERROR at once, and votes until it has left the view. If all peers but the
 * reporters are such members, and nobody tells of another view, the group lives.
 */
function isBeingLeft({ peers, reporters }: Group, reports: readonly MemberReport[]): boolean {
  const others = reports.filter((report) => report.answered).filter((answer) => !reporters.includes(answer));
  const voters = [...reporters, ...others.filter(({ applierError }) => applierError)];
  return !others.some(inSomeGroup) && peers.every((peer) => voters.some(({ uuid }) => uuid === peer.uuid));
}

/** Whether it hears from more than half of its view: then it may be part of a group that works, whatever the others said a moment ago. */
export function seesMajority(answer: MemberAnswer): boolean {
  const unreachable = answer.peers.filter((peer) => peer.state === 'UNREACHABLE').length;
  return unreachable * 2 < answer.peers.length;
}

function toGroup(viewId: string, reporters: readonly MemberAnswer[]): Group {
  const uuids = [...new Set(reporters.flatMap((reporter) => reporter.peers.map((peer) => peer.uuid)))];
  const peers = uuids.map((uuid) => agreed(uuid, reporters)).filter((peer) => peer !== undefined);
  const primary = peers.find((peer) => peer.role === 'PRIMARY' && peer.state === 'ONLINE')?.uuid;
  return { viewId, peers, reporters, primary };
}

/** What most reporters of the view say about one peer; of equal counts the first named. */
function agreed(uuid: string, reporters: readonly MemberAnswer[]): Peer | undefined {
  const opinions = reporters.flatMap((reporter) => reporter.peers.filter((peer) => peer.uuid === uuid));
  const count = (one: Peer) =>
    opinions.filter((other) => other.state === one.state && other.role === one.role).length;
  return opinions.reduce<Peer | undefined>(
    (best, next) => (!best || count(next) > count(best) ? next : best),
    undefined,
  );
}
