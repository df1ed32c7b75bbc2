/**
 * Determines the group's members and primary from the view of a majority. One member's own view is never
 * trusted: a member that was paused believes for seconds that it is the writable primary, and the survivor of
 * a lost majority reports ONLINE while writes hang.
 */
import { parseGtidSet } from '../gtid.ts';
import type { MemberReport, Peer, SuccessfulReport } from '../members-interface.ts';
import { timelineOf, UNMARKED } from './timeline-marker-gtids.ts';

/** A group view that more than half of its members have confirmed in their reports. */
export interface Group {
  readonly viewId: string;
  /** All members of the view, as the majority sees them. */
  readonly peers: readonly Peer[];
  /** The reports of the members that are in this view. */
  readonly reporters: readonly SuccessfulReport[];
  /** The server_uuid of the primary, or undefined while none is elected. */
  readonly primary: string | undefined;
}

/** True if `one` is a later view id of the same group than `other`, as `group:8` is after `group:7`. */
export function isLaterView(one: string, other: string): boolean {
  const [group, number] = one.split(':');
  const [otherGroup, otherNumber] = other.split(':');
  return group === otherGroup && Number(number) > Number(otherNumber);
}

/** True if the member reports that it is in a group, whether or not that group has a quorum. */
export const inSomeGroup = (report: SuccessfulReport): boolean =>
  report.viewId !== undefined && report.state !== 'OFFLINE' && report.state !== 'ERROR';

/**
 * Returns the id of the newest timeline in the members' GTID sets. A timeline is one history of transactions;
 * a restore or an accepted loss of data begins a new one.
 */
export const newestTimeline = (reports: readonly SuccessfulReport[]): string =>
  reports
    .map(({ executed }) => timelineOf(parseGtidSet(executed)))
    .sort()
    .at(-1) ?? UNMARKED;

/**
 * Returns the group view that has a quorum, or undefined if there is none. A member counts for its view if it
 * reports itself up and reaches more than half of the view.
 *
 * Of two such views, the one on the newer timeline wins, because it was started when the other was given up.
 * Ties go to the larger view, then to the one with the member `preferred`, and then to the one reported
 * first.
 */
export function quorateGroup(
  reports: readonly MemberReport[],
  preferred: string | undefined,
): Group | undefined {
  const views = Map.groupBy(
    reports
      .filter((report) => report.answered)
      .filter((report) => inSomeGroup(report) && seesMajority(report)),
    (report) => report.viewId ?? '',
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
 * True if the view lacks a majority of reports only because its other members are leaving after applier
 * errors, and no member reports another view. Such a group still works: a member whose applier fails reports
 * ERROR at once, but votes until it has left the view.
 */
function isBeingLeft({ peers, reporters }: Group, reports: readonly MemberReport[]): boolean {
  const others = reports.filter((report) => report.answered).filter((report) => !reporters.includes(report));
  const voters = [...reporters, ...others.filter(({ applierError }) => applierError)];
  return !others.some(inSomeGroup) && peers.every((peer) => voters.some(({ uuid }) => uuid === peer.uuid));
}

/**
 * True if the member reaches more than half of its view. It may then be part of a working group, whatever the
 * other members reported a moment ago.
 */
export function seesMajority(report: SuccessfulReport): boolean {
  const unreachable = report.peers.filter((peer) => peer.state === 'UNREACHABLE').length;
  return unreachable * 2 < report.peers.length;
}

function toGroup(viewId: string, reporters: readonly SuccessfulReport[]): Group {
  const uuids = [...new Set(reporters.flatMap((reporter) => reporter.peers.map((peer) => peer.uuid)))];
  const peers = uuids.map((uuid) => agreed(uuid, reporters)).filter((peer) => peer !== undefined);
  const primary = peers.find((peer) => peer.role === 'PRIMARY' && peer.state === 'ONLINE')?.uuid;
  return { viewId, peers, reporters, primary };
}

/** Returns a peer with the state and role that most members report for it. The first report wins a tie. */
function agreed(uuid: string, reporters: readonly SuccessfulReport[]): Peer | undefined {
  const opinions = reporters.flatMap((reporter) => reporter.peers.filter((peer) => peer.uuid === uuid));
  const count = (one: Peer) =>
    opinions.filter((other) => other.state === one.state && other.role === one.role).length;
  return opinions.reduce<Peer | undefined>(
    (best, next) => (!best || count(next) > count(best) ? next : best),
    undefined,
  );
}
