/**
 * Starts, stops and detects a member that serves without Group Replication (docs/adr/0029). Its marker is the
 * value 'standalone' in group_replication_group_seeds. A restart resets that variable, and each start of
 * replication overwrites it, so the marker cannot go stale.
 */
import type { SuccessfulReport } from '../members-interface.ts';
import type { MemberSession } from '../sql/member-session.ts';

/** An SQL condition that is true on a standalone member. scripts/lib/env.sh has a copy. */
export const IS_STANDALONE = "@@global.group_replication_group_seeds <=> 'standalone'";
/**
 * The form of `IS_STANDALONE` for stored routines. It is slower, but a server without the Group Replication
 * plugin can parse it.
 */
export const IS_STANDALONE_IN_ROUTINE =
  "EXISTS (SELECT 1 FROM performance_schema.global_variables WHERE VARIABLE_NAME = 'group_replication_group_seeds' AND VARIABLE_VALUE = 'standalone')";

export const isStandalone = async ({ server }: MemberSession): Promise<boolean> =>
  Number((await server.rows(`SELECT ${IS_STANDALONE} AS marked`))[0]?.marked) === 1;

/**
 * Marks the member as standalone and sets read_only. It uses a single statement, which the server completes
 * even if the reconciler exits.
 */
export async function startStandalone({ server }: MemberSession, readOnly: boolean): Promise<void> {
  await server.query(
    `SET GLOBAL read_only = ${readOnly ? 'ON' : 'OFF'}, GLOBAL group_replication_group_seeds = 'standalone'`,
  );
}

export async function stopStandalone({ server }: MemberSession): Promise<void> {
  // While this SET waits for a long statement, all other writers queue behind it.
  await server.query("SET GLOBAL super_read_only = ON, GLOBAL group_replication_group_seeds = ''");
}

type Membership = Pick<SuccessfulReport, 'state' | 'role' | 'viewId' | 'peers' | 'standalone'>;

/**
 * Returns the report fields that present a standalone member as the primary of a group of one. The rules for
 * starting, labelling and backing up members then need no special case.
 */
export const asGroupOfOne = (uuid: string, host: string): Membership => ({
  state: 'ONLINE',
  role: 'PRIMARY',
  viewId: `${uuid}:1`,
  peers: [{ uuid, host, state: 'ONLINE', role: 'PRIMARY' }],
  standalone: true,
});
