/**
 * The rules for members whose rows the standing comparison has found to differ (state TablesDiffer). Another
 * primary would serve other rows, so planned changes wait. decide/rebuilding.ts repairs the members.
 */
import { ANNOTATION } from '../../../api/object-names-labels-and-ports.ts';
import { joining } from '../../decide/joining.ts';
import { notWritable } from '../../decide/member-cannot-commit.ts';
import { describeRowDifferences } from '../../decide/message-parts.ts';
import type { Conclusion, Rule } from '../../decide/rule-types.ts';
import { rebuildAdvice } from '../../decide/tables-differ.ts';
import type { Facts } from '../../facts/facts.ts';
import { isResponding } from '../../facts/member-view.ts';
import { canCloneFrom, differenceRebuildObstacle } from '../../facts/rebuild-eligibility.ts';
import { currentFindingsOn } from './facts-differences.ts';
import { isPrimaryKnownRight } from './facts-primary-is-right.ts';

const OVERRIDE = `annotate with ${ANNOTATION.acceptUnloggedWrites}: "true"`;
const ACCEPT = 'To accept the difference instead, list the table in spec.rowComparison.acceptedTables.';
const TURN_ON = `To compare them again, remove spec.rowComparison.timePercent. ${ACCEPT}`;

/** Holds planned changes while members differ, except for a scale-down that removes all of those. */
export const holdingWhileRowsDiffer: Rule = (facts) => {
  const { comparison, settings, staying, primary } = facts;
  const { differences, differing } = comparison;
  const areLeftOut =
    differing.length === differences.length && !differing.some((one) => staying.includes(one));
  return primary && !areLeftOut && !settings.isAccepted
    ? concluding(facts, 'Switchovers, rollouts and scaling wait.')
    : undefined;
};

/** Reports members that differ without holding planned changes, after the user has accepted the risk. */
export const reportingAcceptedDifferences: Rule = (facts) =>
  facts.primary && facts.comparison.differences.length > 0 ? concluding(facts) : undefined;

function concluding(facts: Facts, ...hold: readonly string[]): Conclusion {
  const blocked = facts.primary?.blocker && notWritable(facts);
  if (blocked) return blocked;
  const absent = joining(facts);
  const { sentences, ...candidate } = remedyFor(facts);
  return {
    state: 'TablesDiffer',
    message: [
      describeRowDifferences(facts.comparison.differences),
      ...hold,
      ...sentences,
      ...(absent ? [absent.message] : []),
    ].join(' '),
    transitional: absent?.transitional ?? false,
    ...candidate,
  };
}

function remedyFor(facts: Facts): { sentences: string[]; rebuildCandidate?: string } {
  const { comparison, primary, spec } = facts;
  const member = comparison.differing
    .filter(isResponding)
    .find((one) => currentFindingsOn(one, primary)?.count);
  if (!primary || !member) {
    if (comparison.differing.some((one) => !one.steady)) return { sentences: [] };
    const isOff = spec.rowComparison?.timePercent === 0;
    return { sentences: [isOff ? TURN_ON : 'They are being compared again.'] };
  }
  const obstacle = differenceRebuildObstacle(member, facts);
  if (!obstacle)
    return { sentences: [`${member.name} is rebuilt once all members are ONLINE and no backup runs.`] };
  const why = `${member.name} is not rebuilt automatically: ${obstacle}.`;
  const advice = rebuildAdvice(primary, member);
  if (isPrimaryKnownRight(member, facts))
    return {
      sentences: [why, advice, ACCEPT],
      ...(canCloneFrom(primary, member) && { rebuildCandidate: member.name }),
    };
  const promote = `If ${member.name} has the right rows, let the primary move (${OVERRIDE}), set spec.primary to ${member.ordinal}, and then rebuild the others.`;
  return { sentences: [why, promote, `Otherwise: ${advice}`, ACCEPT] };
}
