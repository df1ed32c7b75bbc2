/** Checks whether the group has stopped reaching consensus, and kills the server on request. */
import type { StallPort } from '../tasks/restart-on-stalled-group.ts';
import { killServer } from './kill-server.ts';
import type { PodContext } from './shared-dependencies.ts';

export const stallPort = (pod: PodContext): StallPort => ({
  async isHalted() {
    const { halted } = pod.server.dialect;
    return halted !== undefined && (await pod.server.value(halted)) === '1';
  },
  killServer: () => killServer(pod),
});
