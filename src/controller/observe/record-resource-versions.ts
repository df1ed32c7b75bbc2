/**
 * Builds `status.observedVersions`: the versions of the unwatched objects, such as Secrets, that a reconcile
 * has read or found missing.
 */
import { connectionSecretName } from '../../api/object-names-labels-and-ports.ts';
import { presentUsers } from '../../api/spec-users.ts';
import {
  COMPARED_KINDS,
  mergeVersions,
  type Versions,
  versionEntry,
} from '../../kubernetes/track-unwatched-object-versions.ts';
import { owned } from '../desired/owned-objects-table.ts';
import type { Observed } from './observed.ts';

export function observedVersionsOf(observed: Observed, memberRouting = false): Versions {
  const { mysql, children, bindings, givenTls, passwords = {} } = observed;
  const { name: cluster } = mysql.metadata;
  const { tlsSecret } = mysql.spec;
  return mergeVersions([
    ...owned
      .filter(([, { kind }]) => COMPARED_KINDS.includes(kind))
      .filter(([, { mayExist }]) => mayExist?.(mysql, memberRouting) ?? true)
      .map(([child, { kind, name }]) => versionEntry(kind, name(cluster), children[child]?.metadata)),
    ...presentUsers(mysql)
      .map((user) => connectionSecretName(cluster, user.name))
      .map((name) => versionEntry('Secret', name, bindings[name]?.metadata)),
    ...Object.values(passwords).map(({ versions }) => versions),
    tlsSecret ? versionEntry('Secret', tlsSecret, givenTls?.metadata) : undefined,
  ]);
}
