/**
 * Gives group_replication_clone_threshold its default, with which MySQL clones only for purged logs. The join
 * of an empty member lowers it, and so does every join of version 0.3.0. An auto-rejoin would then erase a
 * member that could catch up.
 */
import type { Task } from './task-types.ts';

export interface CloneThresholdPort {
  /** Resets group_replication_clone_threshold to its default, if an earlier join has lowered it. */
  reset(): Promise<void>;
}

export function resettingCloneThreshold(port: CloneThresholdPort): Task {
  let doneFor: number | undefined;

  return async ({ state, unreachable, connection }) => {
    if (state !== 'ONLINE' || unreachable > 0 || connection === doneFor) return;
    await port.reset();
    doneFor = connection;
  };
}
