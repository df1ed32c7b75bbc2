/** A donor serves one clone at a time, and a joining member picks its donor by itself. So no clone begins while another one is under way. */

import { canClone } from '../../mysql/dialect.ts';
import { clonesToJoin } from '../../mysql/group/clone.ts';
import type { Facts } from './facts.ts';
import type { MemberView } from './member-view.ts';

/** Whether Group Replication would clone it, rather than send it the binary logs. */
export function joinsByClone({ answer }: MemberView, { online, observed }: Facts): boolean {
  const donors = online.flatMap((view) => view.answer ?? []);
  if (!answer || !canClone(answer.version)) return false;
  return clonesToJoin(answer.executed, donors, observed.access?.groupName ?? '');
}

/** The server reports a clone only some seconds after the command to join. */
export const isCloneUnderWay = (facts: Facts): boolean =>
  facts.memberViews.some((view) => {
    const { answer, state } = view;
    if (!answer) return state === 'RECOVERING';
    const isJoining = answer.starting || state === 'RECOVERING';
    return answer.cloning || (isJoining && joinsByClone(view, facts));
  });
