/**
 * Finds the changes of parent tables that foreign keys pass on to the tables of a search. MySQL 8.4 and
 * earlier log only the parent's change, so a search for the child alone would miss it. This file does no I/O.
 */
import type { ChangeKind } from '../../api/history.ts';
import { shownTable } from '../../mysql/sql/catalog.ts';
import { isSelected, type Query, type RowChange, rowChangeKey } from './query.ts';

/** A foreign key's action: the change `cause` of the parent makes the change `effect` in the child. */
export interface Cascade {
  readonly cause: RowChange;
  readonly effect: RowChange;
}

const CASCADING_KINDS: readonly ChangeKind[] = ['delete', 'update'];
const MAX_NAMED_PARENTS = 20;

/** True if the query selects tables, and a kind of change that a foreign key can make. */
export const mayMissCascades = ({ database, tables, kinds, columns }: Query): boolean =>
  !columns?.length &&
  (database !== undefined || Boolean(tables?.length)) &&
  (!kinds?.length || kinds.some((kind) => CASCADING_KINDS.includes(kind)));

/**
 * Returns the changes that reach the query's tables through any number of foreign keys, except those that it
 * selects anyway. A delete that sets a column to NULL counts as a delete and as an update.
 */
export function cascadingChanges(query: Query, cascades: readonly Cascade[]): RowChange[] {
  const byEffect = Map.groupBy(cascades, ({ effect }) => rowChangeKey(effect));
  const causesOf = (effects: readonly RowChange[]): RowChange[] => {
    const found = new Map<string, RowChange>();
    const keys = new Set(effects.map(rowChangeKey));
    // The loop also visits the keys that it adds, and each only once, so it ends on a cycle too.
    for (const key of keys) {
      for (const { cause } of byEffect.get(key) ?? []) {
        found.set(rowChangeKey(cause), cause);
        keys.add(rowChangeKey(cause));
      }
    }
    return [...found.values()];
  };
  const { kinds = [] } = query;
  const effects = cascades.map(({ effect }) => effect);
  const ofAnyKind = effects.filter((effect) => isSelected({ ...query, kinds: [] }, effect));
  return [
    ...causesOf(effects.filter((effect) => isSelected(query, effect))),
    ...causesOf(ofAnyKind).filter(({ kind }) => kinds.includes(kind)),
  ].filter((cause) => !isSelected(query, cause));
}

/** Returns the note that tells the user why the list has changes of other tables. */
export function noteOnParents(changes: readonly RowChange[]): string {
  const byTable = Map.groupBy(changes, ({ database, table }) =>
    shownTable({ schema: database, name: table }),
  );
  const parents = [...byTable].map(
    ([table, own]) => `${[...new Set(own.map(({ kind }) => `${kind}s`))].sort().join(' and ')} of ${table}`,
  );
  const more = parents.splice(MAX_NAMED_PARENTS).length;
  const list = parents.join(', ') + (more > 0 ? `, and those of ${more} more` : '');
  return `the search includes changes that can cascade through foreign keys: ${list}`;
}
