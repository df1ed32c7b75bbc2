import type { WritablePort } from '../../../../agent/tasks/writable.ts';
import type { Pod } from './pod.ts';
import { connected } from './session.ts';
import { fileSystemOf } from './storage.ts';

/** No commit ever waits on a modelled server. */
export const writablePort = (pod: Pod): WritablePort => ({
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
