/**
 * Decides the member commands that spec.pooler needs: the setup on the primary, and the announcement of a
 * switchover.
 */
import type { Member } from '../../../mysql/members-interface.ts';
import type { Action } from '../../actions/action.ts';
import type { Facts } from '../../facts/facts.ts';

export function setUpPooler({ pooler: { request }, primary }: Facts): readonly Action[] {
  const takesWrites = primary?.report?.superReadOnly === false && !primary.blocker;
  return request && takesWrites && primary.member
    ? [{ do: 'setUpPooler', primary: primary.member, request }]
    : [];
}

/**
 * Returns the member to which a command that changes the primary is sent. With spec.pooler, it adds
 * `announceOn`, so that the command first warns the poolers of the change through the current primary.
 */
export const withPoolerAnnouncement = ({ spec, primary }: Facts, member: Member): Member =>
  spec.pooler && primary?.member ? { ...member, announceOn: primary.member } : member;
