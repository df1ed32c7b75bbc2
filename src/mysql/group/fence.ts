/**
 * A read-only primary that stays so across failovers and restarts: the member action that makes an elected primary writable is disabled (MySQL
 * manual, Configuring Member Actions). The setting takes no GTID, is stored with the data, and reaches every member that joins.
 */
import { Permanent } from '../../errors.ts';
import type { ReadOnly } from '../members.ts';
import { serverError } from '../sql/failure.ts';
import { lockTimeoutFor } from '../sql/lock-timeouts.ts';
import type { MemberSession } from '../sql/member.ts';
import { IS_STANDALONE } from './standalone.ts';

const ACTION = "'mysql_disable_super_read_only_if_primary'";
/** An expression, for a server that has member actions. */
export const IS_FENCED = `EXISTS (SELECT 1 FROM performance_schema.replication_group_member_actions WHERE name = ${ACTION} AND NOT enabled)`;

/** An expression that sets or lifts the fence. The server takes it only without super_read_only. read_only stays as it is. */
export const setFence = (isToFence: boolean): string =>
  `group_replication_${isToFence ? 'disable' : 'enable'}_member_action(${ACTION}, 'AFTER_PRIMARY_ELECTION')`;

/** ER_NO_SUCH_TABLE */
const NO_SUCH_TABLE = 1146;

/** Undefined: the server has no member actions. */
export async function isFenced({ server, dialect }: MemberSession): Promise<boolean | undefined> {
  if (!dialect.hasMemberActions) return undefined;
  const [row] = await server
    .rows(`SELECT enabled FROM performance_schema.replication_group_member_actions WHERE name = ${ACTION}`)
    .catch((error: unknown) => {
      // the plugin brings the table, and a server without it must still answer
      if (serverError(error) !== NO_SUCH_TABLE) throw error;
      return [];
    });
  return row !== undefined && Number(row.enabled) === 0;
}

async function setAction({ server }: MemberSession, isToFence: boolean): Promise<void> {
  await server.query(`SELECT ${setFence(isToFence)}`);
}

/** On a member that is about to start its group. Its data may be a backup of a fenced Mysql, or older than the spec. */
export async function fenceBeforeStart(session: MemberSession, isToFence: boolean): Promise<void> {
  if (((await isFenced(session)) ?? isToFence) === isToFence) return;
  await session.server.query('SET GLOBAL super_read_only = OFF');
  try {
    await setAction(session, isToFence);
  } finally {
    await session.server.query('SET GLOBAL super_read_only = ON');
  }
}

export const IS_GROUP_PRIMARY =
  "EXISTS (SELECT 1 FROM performance_schema.replication_group_members WHERE MEMBER_ID = @@server_uuid AND MEMBER_ROLE = 'PRIMARY')";
/** The member may have been demoted since the decision. */
export const IS_PRIMARY = `(${IS_STANDALONE} OR ${IS_GROUP_PRIMARY})`;

/** Cut short at any point, the next report shows that the order is still due. */
export async function fencePrimary(session: MemberSession, readOnly: ReadOnly): Promise<void> {
  const { server, dialect, version } = session;
  if (!readOnly) {
    await server.query(`SET GLOBAL read_only = NOT ${IS_PRIMARY}`);
    if (await isFenced(session)) await setAction(session, false);
    return;
  }
  if (readOnly === true && !dialect.hasMemberActions)
    throw new Permanent(`spec.readOnly needs MySQL 8.0.26 or later, and this is ${version}: remove it`);
  // all other writers wait behind this, so long statements were waited for before (activity/grace-period.ts)
  await server.query(`SET ${lockTimeoutFor('fencePrimary')}`);
  try {
    if (readOnly === 'untilRestart' || (await isFenced(session))) return;
    await server.query(`SET GLOBAL super_read_only = NOT ${IS_PRIMARY}`);
    await setAction(session, true);
  } finally {
    await server.query('SET GLOBAL super_read_only = ON');
  }
}
