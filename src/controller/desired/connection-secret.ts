/**
 * Builds the connection Secret `<name>-<user>`, which has everything that an application needs to connect.
 * Its keys and type follow the Service Binding specification. It is rebuilt from `<name>-credentials`
 * whenever it differs, so deleting it loses nothing.
 */
import type { Secret } from 'kubernetes-types/core/v1.d.ts';
import type { Named } from '../../api/kubernetes-object.ts';
import type { Mysql } from '../../api/mysql.ts';
import {
  connectionSecretName,
  FIELD_MANAGER,
  poolerName,
  primaryServiceName,
  readServiceName,
  SQL_PORT,
} from '../../api/object-names-labels-and-ports.ts';
import { PAIR_KEY, textIn } from '../../api/secret-keys-and-values.ts';
import { databasesOf, type User } from '../../api/spec-users.ts';
import { hasOwnPooler, type LiveOwnedObjects } from './owned-objects-table.ts';
import { bareMetadata } from './owner-references.ts';

/**
 * Returns the Service to which the Secret's `pooler-host` and `pooler-uri` point, if it has these keys. Pods
 * may refer to the keys, so after the pooler is removed they stay and point to the primary.
 */
export function poolerServiceIn(
  mysql: Mysql,
  children: LiveOwnedObjects,
  live: Secret | undefined,
): string | undefined {
  const { name } = mysql.metadata;
  if (hasOwnPooler(mysql, children)) return poolerName(name);
  return live?.data?.['pooler-host'] ? primaryServiceName(name) : undefined;
}

/**
 * Returns the live Secret with only its pooler keys updated, or undefined if they are correct. It is used
 * while the password and database cannot change yet, as on a read-only Mysql.
 */
export function withPoolerKeys(
  mysql: Mysql,
  children: LiveOwnedObjects,
  live: Secret,
): Named<Secret> | undefined {
  const service = poolerServiceIn(mysql, children, live);
  if (!service || textIn(live, 'pooler-host').startsWith(`${service}.`)) return undefined;
  const user = { name: textIn(live, 'username'), owner: [textIn(live, 'database')] };
  const wanted = userConnectionSecret(mysql, user, textIn(live, 'password'), children.tls, service);
  return wanted.metadata.name === live.metadata?.name ? wanted : undefined;
}

/** Builds a user's connection Secret. `certificate` is the Secret that holds the members' CA. */
export function userConnectionSecret(
  mysql: Mysql,
  user: User,
  password: string,
  certificate: Secret | undefined,
  poolerService?: string,
): Named<Secret> {
  const { name, namespace } = mysql.metadata;
  const [database = ''] = databasesOf(user);
  const host = `${primaryServiceName(name)}.${namespace}.svc`;
  const readHost = `${readServiceName(name)}.${namespace}.svc`;
  const poolerHost = poolerService && `${poolerService}.${namespace}.svc`;
  const login = `${encodeURIComponent(user.name)}:${encodeURIComponent(password)}`;
  const uriOf = (server: string) => `mysql://${login}@${server}:${SQL_PORT}/${database}`;
  const authority = certificate?.data?.[PAIR_KEY.authority];
  const values = {
    type: 'mysql',
    provider: FIELD_MANAGER,
    username: user.name,
    password,
    host,
    port: String(SQL_PORT),
    ...(database && { database }),
    uri: uriOf(host),
    'read-host': readHost,
    'read-uri': uriOf(readHost),
    ...(poolerHost && { 'pooler-host': poolerHost, 'pooler-uri': uriOf(poolerHost) }),
  };
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'servicebinding.io/mysql',
    metadata: bareMetadata(mysql, connectionSecretName(name, user.name)),
    data: {
      ...Object.fromEntries(
        Object.entries(values).map(([key, value]) => [key, Buffer.from(value).toString('base64')]),
      ),
      ...(authority && { [PAIR_KEY.authority]: authority }),
    },
  };
}
