/**
 * A member that serves without Group Replication (docs/adr/0029). Its seeds say so. A restart resets them, and each start of replication
 * overwrites them, so the marker cannot outlast the decision.
 */
import type { MemberAnswer } from '../members.ts';
import type { MemberSession } from '../sql/member.ts';

/** An expression. scripts/lib/env.sh has the same. */
export const IS_STANDALONE = "@@global.group_replication_group_seeds <=> 'standalone'";
/** Slower, but a server without the plugin can parse it. */
export const IS_STANDALONE_IN_ROUTINE =
  "EXISTS (SELECT 1 FROM performance_schema.global_variables WHERE VARIABLE_NAME = 'group_replication_group_seeds' AND VARIABLE_VALUE = 'standalone')";

export const isStandalone = async ({ server }: MemberSession): Promise<boolean> =>
  Number((await server.rows(`SELECT ${IS_STANDALONE} AS marked`))[0]?.marked) === 1;

/** One statement, which the server completes even if the function ends. */
export async function startStandalone({ server }: MemberSession, readOnly: boolean): Promise<void> {
  await server.query(
    `SET GLOBAL read_only = ${readOnly ? 'ON' : 'OFF'}, GLOBAL group_replication_group_seeds = 'standalone'`,
  );
}

export async function stopStandalone({ server }: MemberSession): Promise<void> {
  // while this waits for a long statement, all other writers wait behind it
  await server.query("SET GLOBAL super_read_only = ON, GLOBAL group_replication_group_seeds = ''");
}

type Membership = Pick<MemberAnswer, 'state' | 'role' | 'viewId' | 'peers' | 'standalone'>;

/** It reports as a group of one, so the same rules decide who may start, who gets the labels and who is backed up. */
export const asGroupOfOne = (uuid: string, host: string): Membership => ({
  state: 'ONLINE',
  role: 'PRIMARY',
  viewId: `${uuid}:1`,
  peers: [{ uuid, host, state: 'ONLINE', role: 'PRIMARY' }],
  standalone: true,
});
