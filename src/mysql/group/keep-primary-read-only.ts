/**
 * Keeps a group's primary read-only across failovers and restarts, by disabling the member action that makes
 * an elected primary writable (MySQL manual, Configuring Member Actions). The setting takes no GTID, is
 * stored with the data, and reaches every member that joins.
 */
import { Permanent } from '../../errors.ts';
import type { ReadOnly } from '../members-interface.ts';
import { serverError } from '../sql/classify-errors.ts';
import { lockTimeoutFor } from '../sql/lock-timeouts.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { IS_STANDALONE } from './standalone.ts';

const ACTION = "'mysql_disable_super_read_only_if_primary'";
/**
 * An SQL condition that is true if an elected primary stays read-only. The server must support member
 * actions.
 */
export const IS_FENCED = `EXISTS (SELECT 1 FROM performance_schema.replication_group_member_actions WHERE name = ${ACTION} AND NOT enabled)`;

/**
 * Returns an SQL function call that sets or lifts the fence for future elections. The server accepts it only
 * while super_read_only is off. It does not change read_only.
 */
export const setFence = (isToFence: boolean): string =>
  `group_replication_${isToFence ? 'disable' : 'enable'}_member_action(${ACTION}, 'AFTER_PRIMARY_ELECTION')`;

/** MySQL's error number for a missing table (ER_NO_SUCH_TABLE). */
const NO_SUCH_TABLE = 1146;

/**
 * True if the member stays read-only when it is elected primary. Undefined if its version has no member
 * actions.
 */
export async function isFenced({ server, dialect }: MemberSession): Promise<boolean | undefined> {
  if (!dialect.hasMemberActions) return undefined;
  const [row] = await server
    .rows(`SELECT enabled FROM performance_schema.replication_group_member_actions WHERE name = ${ACTION}`)
    .catch((error: unknown) => {
      // The table comes with the Group Replication plugin, and a server without the plugin must still give a
      // report.
      if (serverError(error) !== NO_SUCH_TABLE) throw error;
      return [];
    });
  return row !== undefined && Number(row.enabled) === 0;
}

async function setAction({ server }: MemberSession, isToFence: boolean): Promise<void> {
  await server.query(`SELECT ${setFence(isToFence)}`);
}

/**
 * Before a member bootstraps the group, sets whether an elected primary stays read-only. That setting is
 * stored with the data, so it may be wrong: the data may come from a backup of a read-only Mysql, or predate
 * a change of the spec.
 */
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
/**
 * An SQL condition that is true on a group's primary and on a standalone member. Commands check it because
 * the member may have been demoted since the reconciler read its role.
 */
export const IS_PRIMARY = `(${IS_STANDALONE} OR ${IS_GROUP_PRIMARY})`;

/**
 * Makes the primary read-only, or writable again. If this is interrupted at any point, the next member report
 * shows that it must be repeated.
 */
export async function fencePrimary(session: MemberSession, readOnly: ReadOnly): Promise<void> {
  const { server, dialect, version } = session;
  if (!readOnly) {
    await server.query(`SET GLOBAL read_only = NOT ${IS_PRIMARY}`);
    if (await isFenced(session)) await setAction(session, false);
    return;
  }
  if (readOnly === true && !dialect.hasMemberActions)
    throw new Permanent(`spec.readOnly needs MySQL 8.0.26 or later, and this is ${version}: remove it`);
  // All writers queue while the fence waits for its lock, so the timeout is short. Long statements have
  // already had their time to finish (activity/session-grace-period.ts).
  await server.query(`SET ${lockTimeoutFor('fencePrimary')}`);
  try {
    if (readOnly === 'untilRestart' || (await isFenced(session))) return;
    await server.query(`SET GLOBAL super_read_only = NOT ${IS_PRIMARY}`);
    await setAction(session, true);
  } finally {
    await server.query('SET GLOBAL super_read_only = ON');
  }
}
