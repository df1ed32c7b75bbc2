/** spec.readOnly. The fence goes on and off whatever the state is: a promotion elsewhere may be waiting for it. */
import type { Action } from '../actions/action.ts';
import { isCatchingUp } from '../facts/blocked.ts';
import type { Facts } from '../facts/facts.ts';
import type { Rule } from './conclusion.ts';

/** A follower is fenced at its bootstrap, and then by its agent alone: a command from here could overtake the promotion. */
function isDue({ primary, readOnly, follow }: Facts): boolean {
  const answer = primary?.answer;
  if (!answer || (follow && !follow.isPromoted)) return false;
  return readOnly ? !(answer.fenced && answer.superReadOnly) : answer.fenced === true;
}

/** A new primary must apply its backlog before it takes writes. */
export const setFence = (facts: Facts): readonly Action[] =>
  facts.primary?.member && isDue(facts) && (facts.readOnly || !isCatchingUp(facts.primary.answer))
    ? [{ do: 'setReadOnly', primary: facts.primary.member, readOnly: facts.readOnly }]
    : [];

export const fencing: Rule = (facts) =>
  isDue(facts)
    ? {
        state: 'Fencing',
        message: `Making ${facts.primary?.name} ${facts.readOnly ? 'read-only' : 'writable'}.`,
        // a server without member actions refuses for good
        transitional: facts.primary?.answer?.fenced !== undefined,
      }
    : undefined;
