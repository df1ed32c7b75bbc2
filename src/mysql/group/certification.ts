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

/**
 * Before a start. It is also persisted: after a rollback, neither the operator nor the pod's scripts know the
 * variable, and the group would refuse the member after its next restart.
 */
export async function setPreemptiveGc({ server }: MemberSession, isOn: boolean): Promise<void> {
  if ((await server.rows(PREEMPTIVE_GC_QUERY))[0]?.value === undefined) return;
  const assignment = `${PREEMPTIVE_GC} = ${isOn ? 'ON' : 'OFF'}`;
  // the volume may be full
  await server.query(`SET PERSIST ${assignment}`).catch(() => server.query(`SET GLOBAL ${assignment}`));
}
