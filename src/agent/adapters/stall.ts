/** Checks whether the group has stopped reaching consensus, and kills the server on request. */
import type { StallPort } from '../tasks/stall.ts';
import { killServer } from './kill.ts';
import type { PodContext } from './pod.ts';

export const stallPort = (pod: PodContext): StallPort => ({
  async isHalted() {
    const { halted } = pod.server.dialect;
    return halted !== undefined && (await pod.server.value(halted)) === '1';
  },
  killServer: () => killServer(pod),
});
