/** Lets the notify task of a simulated agent post events to the reconciler. */

import type { NotifyPort } from '../../../../agent/tasks/notify.ts';
import type { Pod } from './pod.ts';

export const notifyPort = (pod: Pod): NotifyPort => ({
  notifyOperator: async (timeout) => void (await pod.post('operator', timeout)),
});
