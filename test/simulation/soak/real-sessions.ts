/**
 * Makes a reconciler with simulated members also use its real MySQL client, whose sessions, timeouts and TLS
 * take memory that the simulation would not show.
 */
import { MysqlMembers } from '../../../src/mysql/client/members-client.ts';
import type { Access, Member, Members } from '../../../src/mysql/members-interface.ts';

export interface RealServer {
  readonly member: Member;
  readonly access: Access;
  /** The ports to log in to, in turn. Some may lead to faults instead of the server. */
  readonly ports: readonly number[];
}

/** Adds one real session to each request for reports. Its result is not used. */
export function alsoReportFrom(
  { member, access, ports }: RealServer,
  members: Pick<Members, 'report'>,
): void {
  let turn = 0;
  const real = new MysqlMembers({ portOf: () => ports[turn++ % ports.length] ?? 0 });
  const { report } = members;
  members.report = async (...args) => {
    const [reports] = await Promise.all([
      report(...args),
      real.report([member], access, args[2], { allowPartial: true }),
    ]);
    return reports;
  };
}
