/**
 * What belongs to the provider of a managed service, and not to its customer. A name counts as a provider's only on a server that is recognised as
 * that provider's: elsewhere, `repluser` is somebody's own account.
 */
import {
  METRICS_USER,
  OPERATOR_USER,
  OWNERS_SCHEMA,
  POOLER_USER,
  REPLICATION_USER,
} from '../../api/accounts.ts';
import { SERVER_SCHEMAS } from '../sql/catalog.ts';

export interface Provider {
  readonly id: 'rds' | 'cloudsql' | 'azure' | 'aiven';
  /** For a sentence. */
  readonly name: string;
  /** An SQL condition that holds on its servers. It must not hold on a copy, which lacks the provider's accounts. */
  readonly sign: string;
  /** A regular expression for the user names with which it runs the service. The customer's administrator and its roles are not among them. */
  readonly users: string;
  readonly schemas: readonly string[];
  /** Whether the customer can turn on read_only. */
  readonly hasReadOnly: boolean;
}

const hasAccount = (user: string, host = '%'): string =>
  `EXISTS (SELECT 1 FROM mysql.user AS sign WHERE sign.user = '${user}' AND sign.host LIKE '${host}')`;

export const PROVIDERS: readonly Provider[] = [
  {
    id: 'rds',
    name: 'Amazon RDS',
    sign: hasAccount('rdsadmin', 'localhost'),
    users: '^rds.*admin',
    schemas: [],
    hasReadOnly: true,
  },
  {
    id: 'cloudsql',
    name: 'Cloud SQL',
    sign: `(@@version LIKE '%-google%' OR ${hasAccount('cloudsqlimport')} AND ${hasAccount('cloudsqlreplica')})`,
    users: '^cloudsql(?!superuser)',
    schemas: [],
    hasReadOnly: true,
  },
  {
    id: 'azure',
    name: 'Azure Database for MySQL',
    sign: hasAccount('azure_superuser', 'localhost'),
    users: '^azure_superuser$',
    schemas: [],
    hasReadOnly: true,
  },
  {
    // Aiven runs the services of the other two
    id: 'aiven',
    name: 'DigitalOcean, Aiven or Akamai',
    sign: `(${hasAccount('metrics_user_telegraf')} AND ${hasAccount('repluser')})`,
    users: '^(repluser$|metrics_user_)',
    schemas: ['metrics_user_telegraf'],
    hasReadOnly: false,
  },
];

/** An SQL expression for `providerOf`. It needs SELECT on mysql.user. */
export const PROVIDER_ID = `CASE ${PROVIDERS.map(({ id, sign }) => `WHEN ${sign} THEN '${id}'`).join(' ')} END`;

/** Undefined for a plain server. */
export const providerOf = (id: string | null | undefined): Provider | undefined =>
  PROVIDERS.find((provider) => provider.id === id);

/** The schemas that are neither copied nor compared. */
export const excludedSchemasOf = (provider: Provider | undefined): readonly string[] => [
  ...SERVER_SCHEMAS,
  ...(provider?.schemas ?? []),
];

const userMatches = (pattern: string): string =>
  `REGEXP_LIKE(CONVERT(user USING utf8mb4), '${pattern}', 'c')`;

/** An SQL condition on a column `user`: the provider of this server runs its service with that account. */
export const PROVIDER_ACCOUNTS = `(${PROVIDERS.map(({ users, sign }) => `${userMatches(users)} AND ${sign}`).join(' OR ')})`;

/** An SQL condition on a column `user`, for the accounts that are copied and compared: not MySQL's, not ours, and not the provider's. */
export const USER_ACCOUNTS =
  `user NOT IN ('', 'root', 'mysql', '${OPERATOR_USER}', '${REPLICATION_USER}', '${METRICS_USER}', '${POOLER_USER}')` +
  ` AND NOT ${userMatches('^mysql[.]')} AND NOT ${PROVIDER_ACCOUNTS}`;

/** An SQL condition on mysql.procs_priv. The routines in `mysql` are a provider's, and each Mysql grants a pooler's by itself. */
export const USER_ROUTINES = `Db NOT IN ('mysql', '${OWNERS_SCHEMA}')`;

/** An SQL list of the plugins whose password hashes work on a member. */
export const PASSWORD_PLUGINS = "'caching_sha2_password', 'sha256_password', 'mysql_native_password'";
