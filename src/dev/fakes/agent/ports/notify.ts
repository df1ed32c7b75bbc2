/** Lets the notify task of a simulated agent post events to the reconciler. */

import type { NotifyPort } from '../../../../agent/tasks/notify.ts';
import type { AgentPod } from './pod.ts';

export const notifyPort = (pod: AgentPod): NotifyPort => ({
  notifyOperator: async (timeout) => void (await pod.post('operator', timeout)),
});
