/**
 * Decides which `ensure: absent` entries of a Mysql's spec are requests to drop something from its current
 * data, as opposed to leftovers in a reused manifest (docs/design/failure-model.md).
 */
import { conditionOf, isPromoted, type Mysql } from './mysql.ts';
import { fieldOf } from './spec-users.ts';

/**
 * Maps the field path of each `ensure: absent` entry to the ID of its drop request. Each ID is executed at
 * most once. The ID is '', and nothing is dropped, if the entry is older than the data or was already there
 * when the Mysql object was created.
 */
export function ensureAbsentRequestIds(mysql: Mysql): Readonly<Record<string, string>> | undefined {
  const {
    metadata: { uid, generation = 1 },
    spec,
    status = {},
  } = mysql;
  const fields = (['databases', 'users'] as const).flatMap((list) =>
    (spec[list] ?? []).flatMap((entry) => (entry.ensure === 'absent' ? fieldOf(list, entry) : [])),
  );
  if (fields.length === 0) return undefined;
  const hasOwnData = status.bootstrap !== undefined && (!status.follow || isPromoted(mysql));
  // A Mysql that was restored from a backup and is still read-only may be deployed from the same manifest as
  // the original. A new `ensure: absent` is then meant for the original, and must drop nothing here.
  const isReadOnlyCopy =
    spec.restore !== undefined && (spec.readOnly || conditionOf(status, 'Available')?.reason === 'ReadOnly');
  // Legacy (data of ab5f151): Statuses of that release have neither `observedVersions` nor `drops`, so
  // existing `ensure: absent` entries must not be taken for new requests after an upgrade.
  const listsEarlierEntries = status.observedVersions !== undefined;
  const isEdit =
    hasOwnData &&
    listsEarlierEntries &&
    !isReadOnlyCopy &&
    (status.observedGeneration ?? generation) < generation;
  const idOf = (field: string): string => {
    const id = status.drops?.[field] ?? (isEdit ? `${uid} ${generation}` : '');
    return id.startsWith(`${uid} `) ? id : '';
  };
  return Object.fromEntries(fields.map((field) => [field, idOf(field)]));
}
