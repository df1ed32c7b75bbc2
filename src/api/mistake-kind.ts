/** Says which changes `kubectl mysql undo` can revert, so that `history` suggests it only for those. */
import type { Change } from './history.ts';

export type MistakeKind = 'rows' | 'truncate' | 'dropTables' | 'dropDatabase' | 'dropColumns' | 'rename';

const KINDS: Readonly<Record<string, MistakeKind>> = {
  'TRUNCATE TABLE': 'truncate',
  'DROP TABLE': 'dropTables',
  'DROP DATABASE': 'dropDatabase',
  'RENAME TABLE': 'rename',
};

/** Matches what may accompany a dropped column. The user gets the statements that add these again. */
const DROPS_DEFINITION = /^DROP (COLUMN|INDEX|FOREIGN KEY|CHECK|CONSTRAINT)$/;
const RENAMES = /^RENAME (TO|COLUMN)$/;

/** Returns undefined if the change cannot be undone. */
export function mistakeKindOf({ kind, verb, database, alterations = [] }: Change): MistakeKind | undefined {
  if (database === undefined) return undefined;
  if (verb === undefined) return kind === 'other' ? undefined : 'rows';
  if (verb !== 'ALTER TABLE') return KINDS[verb];
  if (alterations.length > 0 && alterations.every((one) => RENAMES.test(one))) return 'rename';
  const dropsColumns =
    alterations.includes('DROP COLUMN') && alterations.every((one) => DROPS_DEFINITION.test(one));
  return dropsColumns ? 'dropColumns' : undefined;
}

/** Leaves out the new name that follows an ALTER TABLE, which says nothing more. */
export const ownChanges = (changes: readonly Change[]): readonly Change[] =>
  changes[0]?.verb === 'ALTER TABLE' ? changes.slice(0, 1) : changes;
