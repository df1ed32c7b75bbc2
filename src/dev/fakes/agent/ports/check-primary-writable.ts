/** Lets the agent check whether a simulated primary accepts writes. */

import type { WritablePort } from '../../../../agent/tasks/report-write-blockers.ts';
import type { AgentPod } from './agent-pod-interface.ts';
import { fileSystemOf } from './disk-space-and-binlogs.ts';
import { connected } from './member-status-session.ts';

/**
 * Returns the interface through which the agent detects a read-only primary and a full volume. It reports no
 * blocked commits, because simulated commits never wait.
 */
export const writablePort = (pod: AgentPod): WritablePort => ({
  async checkPrimary() {
    const { isReadOnly, volume } = connected(pod);
    return { obstacle: isReadOnly && !volume.fenced ? 'PrimaryReadOnly' : undefined, committed: undefined };
  },
  findIdleHolder: async () => undefined,
  async probeVolume() {
    const { size, free } = fileSystemOf(pod);
    return size > 0 ? free : Number.POSITIVE_INFINITY;
  },
});
