/** Formats the parts that several status messages share. */

import { NO_DEFAULT_CLASS, NO_DEFAULT_CLASS_REMEDY } from '../../api/missing-storage-class.ts';
import { ANNOTATION } from '../../api/object-names-labels-and-ports.ts';
import type { Facts } from '../facts/facts.ts';
import type { MemberView } from '../facts/member-view.ts';
import { blockedText } from '../facts/write-blockers.ts';

interface Named {
  readonly name: string;
}

/** Joins the names as an English list: `a`, `a and b`, or `a, b and c`. */
export function names(memberViews: readonly Named[]): string {
  const all = memberViews.map((view) => view.name);
  return all.length < 2 ? all.join('') : `${all.slice(0, -1).join(', ')} and ${all.at(-1)}`;
}

/**
 * Lists each member with its problem, separated by semicolons. The caller adds the full stop, so one at the
 * end of a server's or kubelet's message is removed. The remedy for a missing StorageClass follows only once.
 */
export function describeMemberProblems(memberViews: readonly MemberView[]): string {
  const problems = memberViews
    .map(
      ({ name, state, trouble, progress }) =>
        `${name} ${trouble.replace(/[.\s]+$/, '') || (state === 'Unanswering' ? 'does not answer' : `is ${state}`)}${progress ? ` (${progress})` : ''}`,
    )
    .join('; ');
  return problems.includes(NO_DEFAULT_CLASS) ? `${problems}. ${NO_DEFAULT_CLASS_REMEDY}` : problems;
}

/** True if the Mysql has one member and is to keep that size, so that messages need not speak of a group. */
export const hasSingleMember = ({ size, members }: Facts): boolean => size === 1 && members.length === 1;

/** Returns the beginning of the message for a Mysql without a group, which the missing members complete. */
export const awaitingAllMembers = (facts: Facts): string =>
  hasSingleMember(facts)
    ? 'The database is unavailable until its only member answers'
    : 'No member is known to be in a group, and all must answer before it can be bootstrapped. Still missing';

/** Returns a sentence for each member that cannot commit, with the cause and the remedy. */
export const describeWriteBlockers = (memberViews: readonly MemberView[]): string =>
  memberViews
    .flatMap(({ name, blocker, report }) => (blocker ? `${name} ${blockedText(blocker, report)}.` : []))
    .join(' ');

/**
 * Returns the instruction to accept the loss of the members in `more`. It shows the annotation's whole value,
 * so that pasting it keeps the losses accepted earlier.
 */
export const acceptDataLossInstruction = ({ acceptance = [] }: Facts, more: readonly Named[]): string =>
  `annotate with ${ANNOTATION.acceptDataLoss}: ${[...acceptance, ...more.map(({ name }) => name)].join(',')}`;

/** The section of the manual on recovering data that no member has any more. */
export const AFTER_TOTAL_LOSS = 'docs/user/backup.md#all-volumes-are-lost';

/**
 * A hint for users who have redirected the slow or general log, for example to /dev/stderr, in order to read
 * it.
 */
export const READING_LOGS =
  'kubectl mysql slow-log and general-log print these logs from their default files.';

/** Returns one sentence on the members whose rows differ from a primary's, with the tables. */
export function describeRowDifferences(
  differences: readonly { readonly name: string; readonly from: string; readonly tables: string }[],
): string {
  const lists = [...Map.groupBy(differences, ({ from, tables }) => `from ${from} in ${tables}`)].map(
    ([what, members]) => `${names(members)} ${members.length === 1 ? 'differs' : 'differ'} ${what}`,
  );
  return `The members' rows differ: ${lists.join('; ')}.`;
}
