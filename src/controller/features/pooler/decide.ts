/** What the members do for spec.pooler. */
import type { Member } from '../../../mysql/members.ts';
import type { Action } from '../../actions/action.ts';
import type { Facts } from '../../facts/facts.ts';

export function setUpPooler({ pooler: { request }, primary }: Facts): readonly Action[] {
  const takesWrites = primary?.answer?.superReadOnly === false && !primary.blocker;
  return request && takesWrites && primary.member
    ? [{ do: 'setUpPooler', primary: primary.member, request }]
    : [];
}

/** For the member that gets a command by which the primary loses its role. */
export const announcing = ({ spec, primary }: Facts, member: Member): Member =>
  spec.pooler && primary?.member ? { ...member, announceOn: primary.member } : member;
