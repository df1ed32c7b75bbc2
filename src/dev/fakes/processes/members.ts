/**
 * Adapts the operator's real MySQL client to members that run as local processes. These share one address and
 * host name, and differ only by their ports.
 */
import { MysqlMembers } from '../../../mysql/client/members-client.ts';
import type { Member, MemberReport, Members } from '../../../mysql/members-interface.ts';
import { LOOPBACK_HOST, type PortRegistry, type Ports } from './allocate-tcp-ports.ts';

export function membersHere(book: PortRegistry): Members {
  const ports = new WeakMap<Member, Ports>();
  const here = (member: Member): Member => {
    const announceOn = member.announceOn && { announceOn: here(member.announceOn) };
    const found = { ...member, address: LOOPBACK_HOST, host: LOOPBACK_HOST, ...announceOn };
    ports.set(found, book.of(member.address));
    return found;
  };
  const members = new MysqlMembers({
    portOf: (member) => ports.get(member)?.sql ?? 0,
    xcomPortOf: (member) => ports.get(member)?.group ?? 0,
    deadline: TIMEOUT_MS,
  });
  /**
   * The members' host names by server_uuid. Entries are never removed, because a group can still list a
   * member that is gone.
   */
  const names = new Map<string, string>();
  const named = (report: MemberReport): MemberReport =>
    report.answered
      ? {
          ...report,
          peers: report.peers.map((peer) => ({ ...peer, host: names.get(peer.uuid) ?? peer.host })),
        }
      : report;
  return {
    async report(all, ...rest) {
      const reports = await members.report(all.map(here), ...rest);
      for (const [index, report] of reports.entries())
        if (report.answered) names.set(report.uuid, all[index]?.host ?? '');
      return reports.map(named);
    },
    probeAdminPort: (member, access, peers, signal) =>
      members.probeAdminPort(here(member), access, peers.map(here), signal),
    bootstrap: (member, ...rest) => members.bootstrap(here(member), ...rest),
    join: (member, access, seeds, signal) => members.join(here(member), access, seeds.map(here), signal),
    rebuild: (member, access, donor, signal) => members.rebuild(here(member), access, here(donor), signal),
    leave: (member, ...rest) => members.leave(here(member), ...rest),
    cancel: (member, ...rest) => members.cancel(here(member), ...rest),
    endSessions: ({ on, wait }, ...rest) =>
      members.endSessions({ on: on.map((one) => ({ ...one, member: here(one.member) })), wait }, ...rest),
    setPrimary: (via, ...rest) => members.setPrimary(here(via), ...rest),
    setReadOnly: (primary, ...rest) => members.setReadOnly(here(primary), ...rest),
    reviewAccounts: (primary, ...rest) => members.reviewAccounts(here(primary), ...rest),
    setUsers: (primary, ...rest) => members.setUsers(here(primary), ...rest),
    setUpPooler: (primary, ...rest) => members.setUpPooler(here(primary), ...rest),
  };
}

/**
 * The timeout of a request to a member. It is generous, because servers that share one machine can be slower
 * than in a cluster.
 */
const TIMEOUT_MS = 5_000;
