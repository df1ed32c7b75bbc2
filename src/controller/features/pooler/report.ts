/** Reports the pooler in the status. */
import { conditionOf } from '../../../api/mysql.ts';
import { poolerReplicas } from '../../../api/pooler-sizing.ts';
import { isAsleep } from '../../../api/sleep-state-annotation.ts';
import type { ResyncFragment, StatusFragment } from '../../report/status-fragment-types.ts';

export const poolerStatus: StatusFragment = ({ pooler }) => ({ pooler: pooler.status });

export const poolerResync: ResyncFragment = (mysql) => {
  const { spec, status } = mysql;
  const shouldServe = spec.pooler !== undefined && spec.size > 0 && !isAsleep(mysql);
  const isServing = conditionOf(status, 'PoolerReady')?.status === 'True';
  return {
    deadlines: [shouldServe && !isServing && { reason: 'its pooler may not serve' }],
    expected: { readyPoolers: poolerReplicas(spec) },
  };
};
