/**
 * Gives group_replication_clone_threshold its default, with which MySQL clones only for purged logs.
 *
 * Legacy (pods of f6f5b4c): That release lowers the threshold at each join, so an auto-rejoin would erase a
 * member that could catch up.
 */
import type { Task } from '../task-types.ts';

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
