/** How far the databases and users of the spec are on the server. */

import type { Refused, WantedUsers } from '../../mysql/members.ts';
import { isLeftOver, isOurs } from '../desired/owner.ts';
import { wishOf } from '../desired/users.ts';
import type { Observed } from '../observe/observed.ts';
import type { Standing } from './standing.ts';

export interface Users {
  readonly wanted: WantedUsers;
  /** The primary has all that it did not refuse. */
  readonly areSet: boolean;
  /** What is not done, by the server or by the operator. */
  readonly refused: Refused;
}

/** Undefined when the spec names none, or while a password is missing. */
export function usersOf(
  { mysql, children, bindings }: Observed,
  primary: Standing | undefined,
): Users | undefined {
  const { users = [], databases = [] } = mysql.spec;
  if (users.length + databases.length === 0) return undefined;
  const isTaken = (name: string) => {
    const live = bindings[name];
    return live !== undefined && !isOurs(mysql, live) && !isLeftOver(mysql, live);
  };
  const wish = wishOf(mysql, children.secret, isTaken);
  if (!wish) return undefined;
  const set = primary?.answer?.users;
  const areSet = set?.digest === wish.wanted.digest;
  return { wanted: wish.wanted, areSet, refused: { ...wish.refused, ...(areSet ? set.refused : {}) } };
}
