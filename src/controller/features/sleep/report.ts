/** Reports the phase of sleep, or the reasons to stay awake, in the status. */
import type { ResyncFragment, StatusFragment } from '../../report/status-fragment-types.ts';
import { sleepProgress } from './facts.ts';

export const sleepStatus: StatusFragment = (facts, { state }) => ({ sleep: sleepProgress(facts, state) });

export const sleepResync: ResyncFragment = ({ spec, status }) => ({
  deadlines: [status.sleep?.idle && { reason: 'it is idle and awake' }],
  expected: { doorbellReady: spec.sleep && spec.size > 0 ? true : undefined },
});
