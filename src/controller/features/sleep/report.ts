/** Reports the phase of sleep, or the reasons to stay awake, in the status. */
import type { StatusFragment } from '../../report/fragment.ts';
import { sleepProgress } from './facts.ts';

export const sleepStatus: StatusFragment = (facts, { state }) => ({ sleep: sleepProgress(facts, state) });
