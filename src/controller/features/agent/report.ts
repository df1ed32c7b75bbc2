/** Reports the agents' release in the status. */
import type { StatusFragment } from '../../report/fragment.ts';

export const agentStatus: StatusFragment = ({ agentRelease }) => ({ agent: agentRelease.record });
