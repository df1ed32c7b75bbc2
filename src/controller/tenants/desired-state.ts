/**
 * Translates the admitted MysqlDatabases into the databases and accounts that the primary should have. It
 * does no I/O.
 */
import {
  currentReadyCondition,
  type DatabaseUser,
  databaseName,
  dropStatusOf,
  fitsGrant,
  type MysqlDatabase,
  wasAbsent,
} from '../../api/database.ts';
import { withdrawnDropsOf } from '../../api/drop-requests.ts';
import type { Mysql } from '../../api/mysql.ts';
import { connectionSecretName } from '../../api/object-names-labels-and-ports.ts';
import { databasesOf, type GivenPassword } from '../../api/spec-users.ts';
import type { WantedUser } from '../../mysql/members-interface.ts';
import { DEFAULT_CONNECTIONS } from '../../mysql/tenants/divide-connection-quota.ts';
import { dropRefusal } from '../../mysql/tenants/drop-refusal-messages.ts';
import type { TenantProblem, TenantRequest, WantedTenants } from '../../mysql/tenants/tenants-interface.ts';
import { keyedDigest } from '../desired/detect-object-drift.ts';
import { grantsOf } from '../desired/users.ts';

export interface Tenant {
  readonly object: MysqlDatabase;
  /** The database and users to apply, or undefined if nothing is to be applied for this tenant. */
  readonly request?: TenantRequest;
  /**
   * What is sent to the server in place of `request` after the operator has refused to drop the tenant's
   * database. It keeps the tenant's accounts working, and its outcome is not reported.
   */
  readonly remainder?: TenantRequest;
  /** Why the tenant, or one of its users, was left out of the request. */
  readonly trouble?: TenantProblem | undefined;
}

export const DROPPED: TenantProblem = {
  reason: 'Dropped',
  message: 'The database is gone. This object can be deleted.',
};

/**
 * Returns the reason and message for a tenant that has already been dropped. The existing message is kept,
 * because it may name users that remain.
 */
function asDropped(object: MysqlDatabase): TenantProblem {
  const ready = currentReadyCondition(object);
  return ready?.reason === 'Dropped' ? { ...DROPPED, message: ready.message } : DROPPED;
}

const keptUsersOf = ({ spec }: MysqlDatabase): readonly string[] =>
  spec.users.filter(({ ensure }) => ensure !== 'absent').map(({ name }) => name);

function refusedDrop(object: MysqlDatabase): Tenant {
  const { namespace, uid: id, generation } = object.metadata;
  const dropId = object.status?.dropId;
  const remainder = {
    id,
    generation,
    namespace,
    database: databaseName(object),
    absent: true,
    isRefused: true,
    keptUsers: keptUsersOf(object),
    users: [],
    untouched: [],
  };
  return { object, trouble: dropRefusal(dropId), ...(dropId && { remainder }) };
}

export const isPresent = ({ spec }: MysqlDatabase, { ensure }: DatabaseUser): boolean =>
  spec.ensure !== 'absent' && ensure !== 'absent';

/**
 * Derives a user's password from the key, so that a reconcile need not read a Secret for each user. The
 * prefix satisfies validate_password.
 */
const generatedPassword = (
  key: string,
  namespace: string,
  { name, passwordVersion = 1 }: DatabaseUser,
): string => `Pw1-${keyedDigest(key, ['password', namespace, name, passwordVersion]).slice(0, 24)}`;

const age = ({ metadata: { creationTimestamp, namespace, name } }: MysqlDatabase): string =>
  `${creationTimestamp} ${namespace}/${name}`;

/**
 * Returns a tenant for each admitted MysqlDatabase, oldest first. `key` is the `sharing-key` in the Mysql's
 * credentials Secret.
 */
export function tenantsOf(
  { spec: { sharing } }: Mysql,
  admitted: readonly MysqlDatabase[],
  given: ReadonlyMap<DatabaseUser, GivenPassword>,
  key: string,
): readonly Tenant[] {
  const defaultLimit = sharing?.perNamespace?.maxConnections && DEFAULT_CONNECTIONS;
  const limits = new Map<string, number | undefined>();
  /**
   * Returns the connection limit that is requested for a user. If several MysqlDatabases list the user, the
   * oldest one decides.
   */
  function requestedLimit(namespace: string, { name, maxConnections }: DatabaseUser): number | undefined {
    const key = `${namespace} ${name}`;
    if (!limits.has(key)) limits.set(key, maxConnections);
    return limits.get(key);
  }

  function usersOf(object: MysqlDatabase, database: string) {
    const { namespace } = object.metadata;
    const users: WantedUser[] = [];
    const untouched: string[] = [];
    const troubles: TenantProblem[] = [];
    for (const user of object.spec.users) {
      const { name, access = 'owner' } = user;
      const leaveOut = (reason: TenantProblem['reason'], why: string) =>
        troubles.push({ reason, message: `spec.users[${name}]: ${why}.` });
      if (!isPresent(object, user)) {
        users.push({ name, password: undefined, grants: [], digest: '' });
        continue;
      }
      if (
        users.some(
          (other) =>
            other.password && connectionSecretName('', other.name) === connectionSecretName('', name),
        )
      ) {
        leaveOut('SecretFailed', 'another user has a Secret of the same name: rename one');
        continue;
      }
      const maxConnections = requestedLimit(namespace, user);
      const { password, fault } = given.get(user) ?? { password: generatedPassword(key, namespace, user) };
      if (fault) leaveOut('PasswordMissing', `${fault}, so its account and access stay as they are`);
      const wanted = {
        name,
        password,
        grants: grantsOf({ name, [access]: [database] }),
        ...(maxConnections && { maxConnections }),
      };
      const digest = keyedDigest(key, { ...wanted, maxConnections: maxConnections ?? defaultLimit });
      if (password) users.push({ ...wanted, digest });
      else untouched.push(name);
    }
    return { users, untouched, troubles };
  }

  function tenantOf(object: MysqlDatabase): Tenant {
    const { namespace, uid, generation } = object.metadata;
    const database = databaseName(object);
    // A refused drop stays refused. Otherwise, deleting another MysqlDatabase that uses the same database
    // would let the drop go ahead.
    const decided = dropStatusOf(object);
    if (decided === 'Dropped') return { object, trouble: asDropped(object) };
    if (decided) return refusedDrop(object);
    if (!fitsGrant(database))
      return {
        object,
        trouble: {
          reason: 'Refused',
          message:
            'spec.name may have 64 characters, and each "_" counts twice: create it with a shorter one.',
        },
      };
    const { users, untouched, troubles } = usersOf(object, database);
    const withdrawnDrops = withdrawnDropsOf(object);
    const request = {
      id: uid,
      generation,
      namespace,
      database,
      absent: object.spec.ensure === 'absent',
      ...(object.spec.ensure === 'absent' && {
        confirmDrop: object.spec.confirmDrop,
        wasAbsent: wasAbsent(object),
        ...(withdrawnDrops > 0 && { withdrawnDrops }),
        keptUsers: keptUsersOf(object),
      }),
      users,
      untouched,
    };
    return { object, request, trouble: troubles[0] };
  }
  return admitted.toSorted((a, b) => (age(a) < age(b) ? -1 : 1)).map(tenantOf);
}

export function wantedTenants({ metadata, spec }: Mysql, tenants: readonly Tenant[]): WantedTenants {
  const { users = [], databases = [], sharing, sleep } = spec;
  return {
    mysql: metadata.uid,
    requests: tenants.flatMap(({ request, remainder }) => request ?? remainder ?? []),
    reserved: {
      database: [
        ...databases.map(({ name }) => name),
        ...users.flatMap(databasesOf),
        ...users.flatMap(({ grants = [] }) => grants.map(({ level }) => level.replace(/\..*/, ''))),
      ],
      user: [...users.map(({ name }) => name), ...(sleep?.ignoreUsers ?? [])],
    },
    handOver: sharing?.handOver ?? [],
    maxDatabases: sharing?.perNamespace?.maxDatabases,
    maxConnections: sharing?.perNamespace?.maxConnections,
  };
}
