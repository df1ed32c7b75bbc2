/**
 * Makes the primary refuse writes (fences it) or accept them again, according to spec.readOnly. This happens
 * in any state, because a Mysql that replicates from this one may be waiting for the fence before it is
 * promoted.
 */
import type { Action } from '../actions/action.ts';
import type { Facts } from '../facts/facts.ts';
import { isCatchingUp } from '../facts/write-blockers.ts';
import type { Rule } from './rule-types.ts';

/**
 * True if the primary must be fenced or unfenced. Always false for a follower, which is fenced at its
 * bootstrap and afterwards only by its agent: a command from the reconciler could race with the promotion.
 */
function isDue({ primary, readOnly, follow }: Facts): boolean {
  const report = primary?.report;
  if (!report || (follow && !follow.isPromoted)) return false;
  return readOnly ? !(report.fenced && report.superReadOnly) : report.fenced === true;
}

/**
 * A non-disruptive step that fences or unfences the primary. A new primary is unfenced only after it has
 * applied its backlog.
 */
export const setFence = (facts: Facts): readonly Action[] =>
  facts.primary?.member && isDue(facts) && (facts.readOnly || !isCatchingUp(facts.primary.report))
    ? [{ do: 'setReadOnly', primary: facts.primary.member, readOnly: facts.readOnly }]
    : [];

export const fencing: Rule = (facts) =>
  isDue(facts)
    ? {
        state: 'Fencing',
        message: `Making ${facts.primary?.name} ${facts.readOnly ? 'read-only' : 'writable'}.`,
        // A server without Group Replication's member actions reports no `fenced` value and can never be
        // fenced, so a requeue would not help.
        transitional: facts.primary?.report?.fenced !== undefined,
      }
    : undefined;
