/** Builds and writes the connection Secrets in a MysqlDatabase's namespace. */
import type { Secret } from 'kubernetes-types/core/v1.d.ts';
import { databaseName, type MysqlDatabase } from '../../api/database.ts';
import { controllerOf, type Live, type Named } from '../../api/kubernetes-object.ts';
import {
  API_VERSION,
  connectionSecretName,
  DATABASE_KIND,
  FIELD_MANAGER,
  LABEL,
} from '../../api/object-names-labels-and-ports.ts';
import { Permanent } from '../../errors.ts';
import { type Cluster, identityOf } from '../../kubernetes/client-interface.ts';
import type { WantedUser } from '../../mysql/members-interface.ts';
import { poolerServiceIn, userConnectionSecret } from '../desired/connection-secret.ts';
import { isSubsetOf } from '../desired/detect-object-drift.ts';
import type { Observed } from '../observe/observed.ts';

export function secretOf(
  { mysql, children }: Observed,
  object: MysqlDatabase,
  { name: user, password = '' }: WantedUser,
  live?: Secret,
): Named<Secret> {
  const { namespace, name, uid } = object.metadata;
  const pooler = poolerServiceIn(mysql, children, live);
  return {
    ...userConnectionSecret(
      mysql,
      { name: user, owner: [databaseName(object)] },
      password,
      children.tls,
      pooler,
    ),
    metadata: {
      namespace,
      name: connectionSecretName(name, user),
      labels: { [LABEL.managedBy]: FIELD_MANAGER },
      ownerReferences: [{ apiVersion: API_VERSION, kind: DATABASE_KIND, name, uid, controller: true }],
    },
  };
}

/**
 * True if the live Secret belongs to this MysqlDatabase, or to an earlier one of the same name. A restore
 * drops owner references, so a Secret without any counts if it has our label and the same host and user. The
 * Secret's name and user together determine the name of its MysqlDatabase.
 */
function isOurs(object: MysqlDatabase, live: Secret, wanted: Secret): boolean {
  const owner = controllerOf(live);
  if (owner) return owner.kind === DATABASE_KIND && owner.name === object.metadata.name;
  const { labels = {}, ownerReferences = [] } = live.metadata ?? {};
  return (
    ownerReferences.length === 0 &&
    labels[LABEL.managedBy] === FIELD_MANAGER &&
    labels[LABEL.cluster] === undefined &&
    ['host', 'username'].every((key) => live.data?.[key] === wanted.data?.[key])
  );
}

export const NAME_CONFLICT_MESSAGE = 'Secrets of somebody else are in the way';

/**
 * Writes the users' connection Secrets and returns them. If some names are taken by Secrets with another
 * owner, it writes the rest and then throws Permanent with those names.
 */
export async function writeSecrets(
  observed: Observed,
  object: MysqlDatabase,
  users: readonly WantedUser[],
  { cluster, onWrite }: { readonly cluster: Cluster; readonly onWrite: () => void },
  signal: AbortSignal,
): Promise<readonly Live<Secret>[]> {
  const { namespace, name } = object.metadata;
  const own: Live<Secret>[] = [];
  const foreign: string[] = [];
  for (const user of users) {
    const live = await cluster.get('Secret', namespace, connectionSecretName(name, user.name), signal);
    const wanted = secretOf(observed, object, user, live);
    if (live && !isOurs(object, live, wanted)) foreign.push(live.metadata.name);
    else if (live && isSubsetOf(wanted, live)) own.push(live);
    else {
      own.push(await cluster.apply('Secret', wanted, live && identityOf('Secret', live), signal));
      onWrite();
    }
  }
  if (foreign.length > 0)
    throw new Permanent(`${NAME_CONFLICT_MESSAGE}. Rename their users, or delete ${foreign.join(', ')}.`);
  return own;
}
