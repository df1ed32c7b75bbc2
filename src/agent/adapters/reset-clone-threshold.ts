/** Resets group_replication_clone_threshold on this member's server. */
import { RESET_CLONE_THRESHOLD } from '../../mysql/group/clone-status-and-threshold.ts';
import { noRowsOnServerError } from '../../mysql/sql/classify-errors.ts';
import type { CloneThresholdPort } from '../tasks/reset-clone-threshold.ts';
import type { PodContext } from './shared-dependencies.ts';

export const cloneThresholdPort = ({ server }: PodContext): CloneThresholdPort => ({
  async reset() {
    // A server that cannot clone does not know the variable.
    const [lowered] = await server
      .rows('SELECT 1 FROM DUAL WHERE @@global.group_replication_clone_threshold <= 100000')
      .catch(noRowsOnServerError);
    if (lowered) await server.results(RESET_CLONE_THRESHOLD);
  },
});
