import type { Restore } from '../features/backup/facts-restore.ts';
import type { Observed } from '../observe/observed.ts';

/**
 * A Mysql that was deleted and applied again at once finds the names of its pods taken. The StatefulSet's controller would try to make them, each
 * time after twice as long, and so come up to ten seconds late. When the StatefulSet is made after the old pods have ended, it has its pods at once.
 */
export const waitsForLeftovers = ({ observed }: { readonly observed: Observed }): boolean =>
  observed.children.statefulSet === undefined && observed.leftovers.length > 0;

/** Pods that started before a restore is done would make a new and empty database. */
export const holdsBackPods = (facts: {
  readonly observed: Observed;
  readonly restore: Restore | undefined;
}): boolean => facts.restore !== undefined || waitsForLeftovers(facts);
