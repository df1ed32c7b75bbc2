/** Lets the notify task of a simulated agent post events to the reconciler. */

import type { NotifyPort } from '../../../../agent/tasks/notify-reconciler.ts';
import type { AgentPod } from './agent-pod-interface.ts';

export const notifyPort = (pod: AgentPod): NotifyPort => ({
  notifyOperator: async (timeout) => void (await pod.post('operator', timeout)),
});
