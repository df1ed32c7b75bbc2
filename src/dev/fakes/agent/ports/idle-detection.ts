/** Gives the agent's idle task the logins and open sessions of a simulated server. */

import type { IdlePort } from '../../../../agent/tasks/idle-detection.ts';
import type { AgentPod } from './agent-pod-interface.ts';
import { connected } from './member-status-session.ts';

export const idlePort = (pod: AgentPod): IdlePort => ({
  settings: () => pod.config('sleep'),
  async connections() {
    const { open, logins } = connected(pod).sessions;
    return {
      logins: new Map(logins),
      lostLogins: 0,
      connected: [...open].map(({ user }) => user),
      local: [],
    };
  },
});
