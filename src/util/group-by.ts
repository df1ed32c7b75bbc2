/** A replacement for Map.groupBy on older Node versions. */

/**
 * Groups items by key like Map.groupBy, which the kubectl plugin cannot use because it must run on Node 20.
 */
export function groupBy<T>(items: readonly T[], keyOf: (item: T) => string): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group) group.push(item);
    else groups.set(key, [item]);
  }
  return groups;
}
