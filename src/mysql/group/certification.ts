/**
 * Preemptive garbage collection (8.4+) bounds the memory of certification. A member cannot join with another
 * value than its group, which has that of the member that started it.
 */
import type { MemberSession } from '../sql/member.ts';

export const PREEMPTIVE_GC = 'group_replication_preemptive_garbage_collection';

/** No row on a server without the variable. */
export const PREEMPTIVE_GC_QUERY = `SELECT VARIABLE_VALUE AS value FROM performance_schema.global_variables WHERE VARIABLE_NAME = '${PREEMPTIVE_GC}'`;

export const hasPreemptiveGc = async ({ server }: MemberSession): Promise<boolean> =>
  (await server.rows(PREEMPTIVE_GC_QUERY))[0]?.value === 'ON';

export async function alignPreemptiveGc({ server }: MemberSession, isOnInGroup: boolean): Promise<void> {
  const [own] = await server.rows(PREEMPTIVE_GC_QUERY);
  if (own?.value === (isOnInGroup ? 'OFF' : 'ON'))
    await server.query(`SET GLOBAL ${PREEMPTIVE_GC} = ${isOnInGroup ? 'ON' : 'OFF'}`);
}
