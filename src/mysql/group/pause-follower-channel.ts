/**
 * Names and pauses the channel through which a follower replicates from its source. The agent of the
 * follower's primary manages the channel (src/agent/tasks/follow).
 */
import { serverError } from '../sql/classify-errors.ts';
import { getLock } from '../sql/named-lock.ts';

export const CHANNEL_NAME = "'follow'";
export const FOR_CHANNEL = `FOR CHANNEL ${CHANNEL_NAME}`;
/**
 * The name of the lock that an administrator's session holds to keep the agent from starting the follower's
 * channel or promoting the follower.
 */
export const CHANNEL_LOCK = "'mysql_operator.follow'";

/** MySQL's error number for an unknown replication channel (ER_REPLICA_CHANNEL_DOES_NOT_EXIST). */
const NO_CHANNEL = 3074;

/** An error handler that rethrows every error except that the replication channel does not exist. */
export function ignoreMissingChannel(error: unknown): undefined {
  if (serverError(error) !== NO_CHANNEL) throw error;
}

/**
 * Stops the follower's channel, and takes a lock that keeps the agent from restarting it until this session
 * ends. A group refuses a switchover while its primary replicates (error 3910).
 */
export async function pauseFollowerChannel(query: (statement: string) => Promise<unknown>): Promise<void> {
  await query(`DO ${getLock(CHANNEL_LOCK, 5)}`);
  await query(`STOP REPLICA ${FOR_CHANNEL}`).catch(ignoreMissingChannel);
}
