/** Parts of the messages that users read. */

import { ANNOTATION } from '../../api/names.ts';
import { blockedText } from '../facts/blocked.ts';
import type { Facts } from '../facts/facts.ts';
import type { MemberView } from '../facts/member-view.ts';

interface Named {
  readonly name: string;
}

/** `a`, `a and b`, `a, b and c`. */
export function names(memberViews: readonly Named[]): string {
  const all = memberViews.map((view) => view.name);
  return all.length < 2 ? all.join('') : `${all.slice(0, -1).join(', ')} and ${all.at(-1)}`;
}

/** `name why; name why`, to be followed by a full stop: what a server or the kubelet says may end in one already. */
export const troubles = (memberViews: readonly MemberView[]): string =>
  memberViews
    .map(
      ({ name, state, trouble, progress }) =>
        `${name} ${trouble.replace(/[.\s]+$/, '') || `is ${state}`}${progress ? ` (${progress})` : ''}`,
    )
    .join('; ');

/** A sentence for each member that cannot commit, with the way out. */
export const blockers = (memberViews: readonly MemberView[]): string =>
  memberViews
    .flatMap(({ name, blocker, answer }) => (blocker ? `${name} ${blockedText(blocker, answer)}.` : []))
    .join(' ');

/** How to go on without members that will not come back. Prints the whole value, so that pasting it keeps the losses accepted earlier. */
export const acceptLossOf = ({ acceptance = [] }: Facts, more: readonly Named[]): string =>
  `annotate with ${ANNOTATION.acceptDataLoss}: ${[...acceptance, ...more.map(({ name }) => name)].join(',')}`;

/** Where a person reads how data come back when no member has them any more. */
export const AFTER_TOTAL_LOSS = 'docs/user/backup.md#all-volumes-are-lost';

/** For whoever has set the file of a query log to get at it, as to /dev/stderr. */
export const READING_LOGS =
  'kubectl mysql slow-log and general-log print these logs from their default files.';
