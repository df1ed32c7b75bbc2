import { ANNOTATION } from '../../api/names.ts';
import { contains } from '../../mysql/gtid.ts';
import type { Action } from '../actions/action.ts';
import type { Facts } from '../facts/facts.ts';
import type { Standing } from '../facts/standing.ts';

/**
 * The notes that are missing before `starter` may start the group: one on the volume of each member that the user gave up, whether it still is
 * a member or not (docs/adr/0012). A member needs no note when the starter has all of its transactions.
 */
export function missingNotes(
  { members, claims, acceptedLosses, at }: Facts,
  starter: Standing,
): readonly Action[] {
  return claims
    .filter(({ name, givenUpAt }) => {
      if (!acceptedLosses.has(name) || name === starter.name) return false;
      const standing = members.find((one) => one.name === name);
      if (!standing) return givenUpAt === undefined;
      const hasAll = standing.answer && contains(starter.transactions, standing.transactions);
      return !standing.givenUp && !hasAll;
    })
    .map(({ identity }) => ({
      do: 'annotate',
      target: identity,
      annotations: { [ANNOTATION.givenUp]: at.toISOString() },
    }));
}
