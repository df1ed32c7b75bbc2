/** A replacement for Map.groupBy on older Node versions. */

/**
 * Groups items by key like Map.groupBy, which the kubectl plugin cannot use because it must run on Node 20.
 */
export function groupBy<T, Key>(items: readonly T[], keyOf: (item: T) => Key): Map<Key, T[]> {
  const groups = new Map<Key, T[]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group) group.push(item);
    else groups.set(key, [item]);
  }
  return groups;
}
