/** The rule for the state NameConflict. */

import type { ForeignObject } from '../facts/foreign-objects.ts';
import type { Rule } from './rule-types.ts';

/**
 * Matches if an object with a name that this Mysql needs has another owner. The object is never adopted, and
 * no disruptive action runs meanwhile. The table in desired/owned-objects-table.ts says which non-disruptive
 * steps continue.
 */
export const nameConflict: Rule = ({ foreign }) => {
  if (foreign.length === 0) return undefined;
  const list = foreign.map(({ what }) => what).join(', ');
  const leftOver = foreign.every(({ isLeftOver }) => isLeftOver);
  return {
    state: 'NameConflict',
    message: leftOver
      ? `${list} still belongs to a deleted Mysql of this name: waiting for garbage collection.`
      : `${list} belongs to somebody else and is not taken over: create this Mysql under another name, or remove the object if nothing needs it or its content.`,
    transitional: leftOver,
    allowedWork: strictestAllowedWork(foreign),
  };
};

const strictestAllowedWork = (foreign: readonly ForeignObject[]) =>
  (['none', 'noObjects'] as const).find((left) => foreign.some(({ allowedWork }) => allowedWork === left)) ??
  'all';
