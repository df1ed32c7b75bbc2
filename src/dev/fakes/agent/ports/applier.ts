/** Connects the agent's applier task, which measures replica lag, to a simulated server. */

import type { ApplierPort } from '../../../../agent/tasks/applier/port.ts';
import { count, subtract } from '../../../../mysql/gtid.ts';
import { REPLICATION_KEY, replicationSettingsIn } from '../../../../mysql/protocol/replica-lag.ts';
import { connected } from './agent-session.ts';
import type { AgentPod } from './pod.ts';

/**
 * Returns the port of the applier task. It reports no blockers, because no simulated session blocks an
 * applier.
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
