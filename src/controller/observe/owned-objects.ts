/** Reads the objects that a Mysql owns (desired/owned-objects-table.ts), by their names. */

import type { Mysql } from '../../api/mysql.ts';
import { selectorLabels } from '../../api/object-names-labels-and-ports.ts';
import type { Cluster, Kind, Live } from '../../kubernetes/client-interface.ts';
import { type LiveOwnedObjects, owned } from '../desired/owned-objects-table.ts';

/**
 * The kinds that are read with a list request. The others are read by name: permission to list Secrets, for
 * example, would expose all of them.
 */
const LISTED: ReadonlySet<Kind> = new Set(['Service', 'CronJob']);

export async function readOwnedObjects(
  mysql: Mysql,
  cluster: Cluster,
  memberRouting: boolean,
  signal: AbortSignal,
): Promise<LiveOwnedObjects> {
  const { namespace, name } = mysql.metadata;
  const possible = owned.filter(([, { mayExist }]) => mayExist?.(mysql, memberRouting) ?? true);
  const read = [...Map.groupBy(possible, ([, { kind }]) => kind)].map(async ([kind, ofKind]) => {
    // One list by label replaces the requests for several objects of a kind.
    const ours =
      ofKind.length > 1 && LISTED.has(kind)
        ? await cluster.list(kind, namespace, selectorLabels(name), signal)
        : [];
    return Promise.all(
      ofKind.map(async ([child, one]): Promise<[string, Live | undefined]> => {
        const wanted = one.name(name);
        const listed = ours.find(({ metadata }) => metadata.name === wanted);
        // An object that lacks our labels may still exist under this name, with another owner.
        return [child, listed ?? (await cluster.get(kind, namespace, wanted, signal))];
      }),
    );
  });
  // The cast is needed because Object.fromEntries loses the type of each key's value.
  return Object.fromEntries((await Promise.all(read)).flat()) as unknown as LiveOwnedObjects;
}
