/** Reports a follower's progress in the status. */
import type { StatusFragment } from '../../report/status-fragment-types.ts';
import { followProgress } from './facts.ts';

export const followStatus: StatusFragment = ({ follow, observed }) => followProgress(follow, observed);
