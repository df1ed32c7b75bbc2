/** The replication channel of a follower. The agent of its primary runs it (src/agent/tasks/follow). */
import { serverError } from '../sql/failure.ts';
import { getLock } from '../sql/named-lock.ts';

export const CHANNEL_NAME = "'follow'";
export const FOR_CHANNEL = `FOR CHANNEL ${CHANNEL_NAME}`;
/** While an administrator holds this lock, the agent neither starts the channel nor promotes. */
export const CHANNEL_LOCK = "'mysql_operator.follow'";

/** ER_REPLICA_CHANNEL_DOES_NOT_EXIST */
const NO_CHANNEL = 3074;

/** For the `catch` of a statement that names the channel. */
export function ignoreMissingChannel(error: unknown): undefined {
  if (serverError(error) !== NO_CHANNEL) throw error;
}

/** A group refuses a switchover while its primary replicates (error 3910). Until this session ends, its lock keeps the agent from starting again. */
export async function holdChannel(query: (statement: string) => Promise<unknown>): Promise<void> {
  await query(`DO ${getLock(CHANNEL_LOCK, 5)}`);
  await query(`STOP REPLICA ${FOR_CHANNEL}`).catch(ignoreMissingChannel);
}
