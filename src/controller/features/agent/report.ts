/** Reports in the status which image the agents should run. */
import type { ResyncFragment, StatusFragment } from '../../report/status-fragment-types.ts';

export const agentStatus: StatusFragment = ({ agentRelease }) => ({ agent: agentRelease.record });

export const agentResync: ResyncFragment = ({ status }) => ({
  expected: { agentImage: status.agent?.image ?? '' },
});
