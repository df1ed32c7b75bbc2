/** Connects the agent's applier task, which measures replica lag, to a simulated server. */

import type { ApplierPort } from '../../../../agent/tasks/applier/io-interface.ts';
import {
  REPLICATION_KEY,
  replicationSettingsIn,
} from '../../../../mysql/agent-protocol/replica-lag-codecs.ts';
import { count, subtract } from '../../../../mysql/gtid.ts';
import type { AgentPod } from './agent-pod-interface.ts';
import { connected } from './member-status-session.ts';

/**
 * Returns the interface through which the agent reads a simulated server's replication backlog and sets its
 * election weight. It reports no blocking sessions, because simulated sessions never block the applier.
 */
export const applierPort = (pod: AgentPod): ApplierPort => ({
  settings: () => replicationSettingsIn(pod.config(REPLICATION_KEY)),
  isFollower: () => false,
  async backlog() {
    const { executed, received } = connected(pod).volume;
    return { applied: count(executed), pending: count(subtract(received, executed)) };
  },
  blockers: async () => [],
  kill: async () => false,
  weight: async () => connected(pod).weight,
  async setWeight(weight) {
    connected(pod).weight = weight;
  },
});
