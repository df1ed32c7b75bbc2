/** The rule for members whose table definitions differ from the primary's (state TablesDiffer). */

import { ANNOTATION } from '../../api/object-names-labels-and-ports.ts';
import type { TableDefinitionFacts } from '../facts/differing-table-definitions.ts';
import type { MemberView } from '../facts/member-view.ts';
import { canCloneFrom } from '../facts/rebuild-eligibility.ts';
import { joining } from './joining.ts';
import { notWritable } from './member-cannot-commit.ts';
import { names } from './message-parts.ts';
import type { Rule } from './rule-types.ts';

/**
 * Matches if a schema change has bypassed the binary log, so that clients would see different tables on
 * another primary. Only the user knows which tables are right. Switchovers, rollouts and scaling wait because
 * their rules come later, unless `spec.size` excludes every member that differs.
 */
export const tablesDiffer: Rule = (facts) => {
  const { tables, staying, primary } = facts;
  const first = tables.differing.find((view) => staying.includes(view));
  if (!first || !primary) return undefined;
  if (primary.blocker) return notWritable(facts);
  const absent = joining(facts);
  const sentences = [
    `The members' tables or columns differ after a change that bypassed the binary log (${counts(tables)}).`,
    'Switchovers, rollouts and scaling wait.',
    rebuildAdvice(primary, first),
    ...(absent ? [absent.message] : []),
  ];
  return {
    state: 'TablesDiffer',
    message: sentences.join(' '),
    transitional: absent?.transitional ?? false,
    ...(canCloneFrom(primary, first) && { rebuildCandidate: first.name }),
  };
};

const counts = ({ record = [] }: TableDefinitionFacts): string =>
  [...Map.groupBy(record, ({ digest }) => digest).values()]
    .map((alike) => `tables on ${names(alike)}: ${alike[0]?.tables}`)
    .join('; ');

export const rebuildAdvice = (primary: MemberView, member: MemberView): string =>
  canCloneFrom(primary, member)
    ? `Save what only ${member.name} has, which kubectl mysql checksum helps to find; then, to replace all its data by a clone of the primary ${primary.name}, annotate with ${ANNOTATION.rebuild}: ${member.name}.`
    : `MySQL ${member.version} cannot clone from ${primary.version}: dump the tables, drop them on ${primary.name} with DROP TABLE IF EXISTS, and import them.`;
