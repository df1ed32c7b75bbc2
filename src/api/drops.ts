/** Which `ensure: absent` of a Mysql's spec is a request for the data that it has (docs/design/failure-model.md). */
import { conditionOf, isPromoted, type Mysql } from './mysql.ts';
import { fieldOf } from './users.ts';

/** By field: an id of the request, or '' for an entry that came before the data or with a new object. The server carries out each id once. */
export function dropsOf(mysql: Mysql): Readonly<Record<string, string>> | undefined {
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
  // its manifest may still be shared with its source, for whose data the entry is meant
  const isReadOnlyCopy =
    spec.restore !== undefined && (spec.readOnly || conditionOf(status, 'Available')?.reason === 'ReadOnly');
  // releases without this field record no entries either, so all would look new after an upgrade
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
