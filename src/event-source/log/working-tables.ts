/**
 * Recognizes the temporary copies of a table that undo and the tools for online schema changes make. Their
 * rows are not changes of the application, and no exclusion names them.
 */

/** Matches the names that pt-online-schema-change, gh-ost and Spirit derive from the original's name. */
const DERIVED = /^(_+)(.+?)(?:_\d{14})?_(?:new|old|gho|ghc|ghk|del|chkpnt)$/;
/** pt-online-schema-change cuts a name at MySQL's limit of 64 characters, and so may cut off its suffix. */
const CUT_SHORT = /^_.{63}$/u;
const OF_UNDO = /^_undo_[0-9a-f]{8}_/;

export const isUndoTable = (name: string): boolean => OF_UNDO.test(name);

export const isWorkingTable = (name: string): boolean =>
  name.startsWith('_') && (DERIVED.test(name) || CUT_SHORT.test(name) || isUndoTable(name));

/**
 * Returns the possible names of the table of which this is a working copy. There can be several, because a
 * tool adds underscores until the name is free.
 */
export function originalsOf(name: string): string[] {
  const [, underscores = '', rest] = DERIVED.exec(name) ?? [];
  return Array.from(underscores, (_, kept) => `${'_'.repeat(kept)}${rest}`);
}
