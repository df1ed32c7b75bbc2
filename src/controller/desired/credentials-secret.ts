/**
 * Builds the Secret `<name>-credentials`, with the accounts' passwords and the group name. It is created
 * once, and only a passwordSecret replaces a password in it. It lives as long as the data: if volumes are
 * retained it has no owner, so that a Mysql recreated under the same name finds the passwords for its old
 * volumes.
 */

import { createHash } from 'node:crypto';
import type { Secret } from 'kubernetes-types/core/v1.d.ts';
import type { Live, Named } from '../../api/kubernetes-object.ts';
import type { Mysql } from '../../api/mysql.ts';
import { ownedLabels, secretName } from '../../api/object-names-labels-and-ports.ts';
import {
  METRICS_KEY,
  POOLER_KEY,
  passwordKey,
  SECRET_KEY,
  type SecretKey,
  textIn,
  valueIn,
} from '../../api/secret-keys-and-values.ts';
import { type GivenPassword, presentUsers } from '../../api/spec-users.ts';
import { identityOf } from '../../kubernetes/client-interface.ts';
import { followerGroupName } from '../../mysql/group/follower-group-uuids.ts';
import type { ObjectChange } from './diff-live-and-desired-object.ts';
import { isOwnedBy, ownerReference } from './owner-references.ts';
import { NEVER_PRUNED, withTrackedMetadata } from './secret-and-pvc-common-metadata.ts';

/** The values of a Secret by key. */
type Values = Readonly<Record<string, string>>;

const encoded = (values: Values): Values =>
  Object.fromEntries(
    Object.entries(values).map(([key, text]) => [key, Buffer.from(text).toString('base64')]),
  );

export const secretHasValues = (live: Secret | undefined, values: Values): boolean =>
  Object.entries(values).every(([key, text]) => textIn(live, key) === text);

/**
 * Returns the passwords from the users' passwordSecrets, under their keys in the credentials Secret. They are
 * copied there so that the members can read them.
 */
export const suppliedPasswordEntries = (passwords: Readonly<Record<string, GivenPassword>> = {}): Values =>
  Object.fromEntries(
    Object.entries(passwords).flatMap(([user, { password }]) =>
      password ? [[passwordKey(user), password]] : [],
    ),
  );

const keysFor = (mysql: Mysql): readonly SecretKey[] => [
  ...Object.values(SECRET_KEY),
  ...(mysql.spec.metrics ? ([METRICS_KEY] as const) : []),
  ...(mysql.spec.pooler ? ([POOLER_KEY] as const) : []),
  ...presentUsers(mysql).map(({ name }) => passwordKey(name)),
];

/**
 * Returns the write that the credentials Secret needs, if any. A missing Secret is created rather than
 * applied, because an apply would overwrite the passwords if another reconcile had just created it. An update
 * is conditional on the observed resourceVersion.
 *
 * The Secret's Group Replication group name is replaced if it differs from `wantedGroup`. That happens only
 * if the Secret is left from a deleted Mysql of the same name, and either that Mysql or this one is a
 * follower. A new follower needs its own name, because its source may have replicated from the deleted Mysql.
 */
export function secretChange(
  mysql: Mysql,
  live: Live<Secret> | undefined,
  newPassword: () => string,
  wantedGroup?: string,
  given: Values = {},
): ObjectChange<'Secret'> | undefined {
  const kind = 'Secret';
  if (!live) return { do: 'create', kind, object: newSecret(mysql, newPassword, given), live: undefined };
  const isRenamed = wantedGroup !== undefined && wantedGroup !== valueIn(live, SECRET_KEY.groupName);
  const known = isRenamed ? { ...live, data: { ...live.data, [SECRET_KEY.groupName]: '' } } : live;
  const object = updatedSecret(known, mysql, newPassword, given);
  return object && { do: 'apply', kind, object, live: identityOf(kind, live) };
}

/**
 * Builds a new credentials Secret without an owner. A later apply adds one if the spec requires it, whereas
 * an apply could not remove an owner that the create had set.
 */
export const newSecret = (mysql: Mysql, newPassword: () => string, given: Values = {}): Named<Secret> =>
  withCreationMetadata(mysql, secretWith(encoded(given), mysql, newPassword));

export const withCreationMetadata = (mysql: Mysql, secret: Named<Secret>): Named<Secret> => ({
  ...secret,
  metadata: withTrackedMetadata(mysql, { ...secret.metadata, annotations: NEVER_PRUNED }),
});

/**
 * Returns the Secret with any missing keys and the right owner, or undefined if it is up to date. The result
 * includes all live values, because an apply removes any field that an earlier apply set and this one omits.
 * It is applied with the live resourceVersion, so it overwrites no concurrent change.
 */
export function updatedSecret(
  live: Secret,
  mysql: Mysql,
  newPassword: () => string,
  given: Values = {},
): Named<Secret> | undefined {
  if (
    secretHasValues(live, given) &&
    keysFor(mysql).every((key) => live.data?.[key]) &&
    livesAsLongAsData(mysql, live)
  )
    return undefined;
  return withOwnerUnlessRetained(mysql, secretWith({ ...live.data, ...encoded(given) }, mysql, newPassword));
}

const isDeletedWithMysql = ({ spec }: Mysql): boolean => spec.storage?.whenDeleted === 'Delete';

export const livesAsLongAsData = (mysql: Mysql, live: Secret): boolean =>
  isOwnedBy(mysql, live) === isDeletedWithMysql(mysql);

export const withOwnerUnlessRetained = (mysql: Mysql, object: Named<Secret>): Named<Secret> =>
  isDeletedWithMysql(mysql)
    ? { ...object, metadata: { ...object.metadata, ownerReferences: [ownerReference(mysql)] } }
    : object;

function secretWith(
  known: Readonly<Record<string, string>>,
  mysql: Mysql,
  newPassword: () => string,
): Named<Secret> {
  const { namespace, name } = mysql.metadata;
  const fresh = (key: SecretKey) =>
    Buffer.from(key === SECRET_KEY.groupName ? groupNameOf(mysql) : newPassword()).toString('base64');
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: secretName(name), namespace, labels: ownedLabels(name) },
    data: { ...known, ...Object.fromEntries(keysFor(mysql).map((key) => [key, known[key] || fresh(key)])) },
  };
}

/**
 * Returns the group name for a Secret that has none. A follower's group name is kept in the status, because
 * spec.follow may be removed after the promotion.
 */
export function groupNameOf({ metadata: { namespace, name, uid }, spec, status }: Mysql): string {
  const kept = status?.bootstrap && status.groupName;
  return kept ?? (spec.follow ? followerGroupName(uid) : groupName(namespace, name));
}

/**
 * Derives the group name, a UUID in version 5 layout, from the namespace and name. The uid is not used, so
 * the group keeps its name if the Secret is deleted or the Mysql is recreated on retained volumes.
 */
export function groupName(namespace: string, name: string): string {
  const hash = createHash('sha1').update(`mysql.example.com/${namespace}/${name}`).digest();
  const hex = Buffer.concat([
    hash.subarray(0, 6),
    Buffer.from([((hash[6] ?? 0) & 0x0f) | 0x50, hash[7] ?? 0, ((hash[8] ?? 0) & 0x3f) | 0x80]),
    hash.subarray(9, 16),
  ]).toString('hex');
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join('-');
}
