/** Lets the agent's stall task detect a halted group and kill its simulated server. */

import type { StallPort } from '../../../../agent/tasks/restart-on-stalled-group.ts';
import { dialectFor } from '../../../../mysql/dialect-for-version.ts';
import type { AgentPod } from './agent-pod-interface.ts';
import { connected } from './member-status-session.ts';

export const stallPort = (pod: AgentPod): StallPort => ({
  async isHalted() {
    const { version, view } = connected(pod);
    return view?.halted === true && dialectFor(version).halted !== undefined;
  },
  async killServer() {
    pod.model.kill(pod.server);
    pod.acted();
  },
});
