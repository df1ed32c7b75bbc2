/** Gets a joining member the data that it lacks before it enters the group, by a clone or a catch-up. */
import { isIPv6 } from 'node:net';
import { adminPortOf } from '../../api/object-names-labels-and-ports.ts';
import { Retryable } from '../../errors.ts';
import { cloneFromAny } from '../group/clone-from-donor.ts';
import { clonesToJoin, lastClone } from '../group/clone-status-and-threshold.ts';
import { IS_ADMIN_PORT_OPEN } from '../group/replicate-on-admin-port.ts';
import { contains, parseGtidSet } from '../gtid.ts';
import type { Access, Member, Recovery } from '../members-interface.ts';
import { compactGtids } from '../report/read-report.ts';
import { lockTimeoutFor } from '../sql/lock-timeouts.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { type CatchUpDonor, catchUp, endCatchUp } from './catch-up-channel.ts';

export type Donor = CatchUpDonor & { readonly purged: string };

/** Reads where a member serves clones and binary logs, and what it has. `port` is its SQL port. */
export async function readDonor(session: MemberSession, member: Member, port: number): Promise<Donor> {
  const [row] = await session.server.rows(
    `SELECT @@global.gtid_executed AS executed, @@global.gtid_purged AS purged, ${IS_ADMIN_PORT_OPEN} AS admin`,
  );
  return {
    uuid: session.uuid,
    // DNS may not know a new pod yet, but CLONE does not accept an IPv6 address.
    host: isIPv6(member.address) ? member.host : member.address,
    port: row?.admin === '1' ? adminPortOf(port) : port,
    executed: compactGtids(row?.executed),
    purged: compactGtids(row?.purged),
  };
}

/** Starts or continues the recovery, and returns true if the member should enter the group now. */
export async function recoverOutsideGroup(
  session: MemberSession,
  by: Recovery['by'],
  donors: readonly Donor[],
  { replication, groupName }: Access,
): Promise<boolean> {
  const [first] = donors;
  if (!first) throw new Retryable('cannot join the group, because no donor could be queried');
  if (by === 'catchUp') return catchUp(session, first, replication);
  if ((await lastClone(session)).running) return false;
  await endCatchUp(session, { isUrgent: true });
  const own = parseGtidSet(compactGtids(await session.server.value('SELECT @@global.gtid_executed')));
  // The reconciler may have decided on the clone before an earlier one ended.
  if (!clonesToJoin(own, donors, groupName)) return true;
  // A clone must not erase a transaction that the donor lacks. The group refuses a member with errant ones.
  const complete = donors.filter(({ executed }) => contains(parseGtidSet(executed), own));
  if (complete.length === 0) return true;
  await session.server.query(`SET ${lockTimeoutFor('stopMember')}`);
  await cloneFromAny(session, complete, replication);
  return false;
}
