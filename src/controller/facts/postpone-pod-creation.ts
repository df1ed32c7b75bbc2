/** Determines when the creation of the members' pods has to wait. */

import type { Restore } from '../features/backup/facts-restore.ts';
import type { Observed } from '../observe/observed.ts';

/**
 * True if the StatefulSet must not be created yet, because pods of a deleted Mysql with the same name still
 * exist. The StatefulSet controller would find the names taken and back off exponentially, which delays the
 * new pods by up to ten seconds. Once the old pods are gone, it creates the new ones at once.
 */
export const waitsForLeftoverPods = ({ observed }: { readonly observed: Observed }): boolean =>
  observed.children.statefulSet === undefined && observed.leftoverPods.length > 0;

/**
 * True if no member pods may be created yet, because a restore is unfinished or old pods still exist. Pods
 * that started before the end of a restore would initialise an empty database.
 */
export const mustPostponePodCreation = (facts: {
  readonly observed: Observed;
  readonly restore: Restore | undefined;
}): boolean => facts.restore !== undefined || waitsForLeftoverPods(facts);
