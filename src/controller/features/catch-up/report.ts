/** The fields of a member's status that describe its catch-up and its clone. */
import type { MemberStatus } from '../../../api/mysql.ts';
import type { CatchUpFacts } from './facts.ts';

export const catchUpStatusOf = ({ catchUpStatus, isCloned }: CatchUpFacts): Partial<MemberStatus> => ({
  ...(catchUpStatus && { catchUp: catchUpStatus }),
  ...(isCloned && { cloned: true }),
});
