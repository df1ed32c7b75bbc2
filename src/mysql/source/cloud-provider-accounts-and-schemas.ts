/**
 * Identifies the accounts and schemas that belong to the provider of a managed MySQL service, and not to its
 * customer. A name counts as the provider's only on a server that is detected as that provider's. Elsewhere,
 * a name such as `repluser` is an ordinary account.
 */
import {
  METRICS_USER,
  OPERATOR_USER,
  OWNERS_SCHEMA,
  POOLER_USER,
  REPLICATION_USER,
} from '../../api/operator-account-names.ts';
import { SERVER_SCHEMAS } from '../sql/catalog.ts';

export interface Provider {
  readonly id: 'rds' | 'cloudsql' | 'azure' | 'aiven';
  /** The provider's name as it appears in messages. */
  readonly name: string;
  /**
   * An SQL condition that is true on this provider's servers. It must be false on a copy of such a server,
   * which lacks the provider's accounts.
   */
  readonly detection: string;
  /**
   * A regular expression for the user names of the provider's internal accounts. It does not match the
   * customer's administrator or that account's roles.
   */
  readonly users: string;
  readonly schemas: readonly string[];
  /** True if the provider lets its customer turn on read_only. */
  readonly hasReadOnly: boolean;
}

const hasAccount = (user: string, host = '%'): string =>
  `EXISTS (SELECT 1 FROM mysql.user AS sign WHERE sign.user = '${user}' AND sign.host LIKE '${host}')`;

export const PROVIDERS: readonly Provider[] = [
  {
    id: 'rds',
    name: 'Amazon RDS',
    detection: hasAccount('rdsadmin', 'localhost'),
    users: '^rds.*admin',
    schemas: [],
    hasReadOnly: true,
  },
  {
    id: 'cloudsql',
    name: 'Cloud SQL',
    detection: `(@@version LIKE '%-google%' OR ${hasAccount('cloudsqlimport')} AND ${hasAccount('cloudsqlreplica')})`,
    users: '^cloudsql(?!superuser)',
    schemas: [],
    hasReadOnly: true,
  },
  {
    id: 'azure',
    name: 'Azure Database for MySQL',
    detection: hasAccount('azure_superuser', 'localhost'),
    users: '^azure_superuser$',
    schemas: [],
    hasReadOnly: true,
  },
  {
    // The services of DigitalOcean and Akamai are run by Aiven.
    id: 'aiven',
    name: 'DigitalOcean, Aiven or Akamai',
    detection: `(${hasAccount('metrics_user_telegraf')} AND ${hasAccount('repluser')})`,
    users: '^(repluser$|metrics_user_)',
    schemas: ['metrics_user_telegraf'],
    hasReadOnly: false,
  },
];

/** An SQL expression for the id of the server's provider, or NULL. It needs SELECT on mysql.user. */
export const PROVIDER_ID = `CASE ${PROVIDERS.map(({ id, detection }) => `WHEN ${detection} THEN '${id}'`).join(' ')} END`;

/**
 * Returns the provider for a result of PROVIDER_ID, or undefined if the server is not a known managed
 * service.
 */
export const providerOf = (id: string | null | undefined): Provider | undefined =>
  PROVIDERS.find((provider) => provider.id === id);

/** Returns the schemas of a source that are neither copied nor compared: MySQL's own and the provider's. */
export const excludedSchemasOf = (provider: Provider | undefined): readonly string[] => [
  ...SERVER_SCHEMAS,
  ...(provider?.schemas ?? []),
];

const userMatches = (pattern: string): string =>
  `REGEXP_LIKE(CONVERT(user USING utf8mb4), '${pattern}', 'c')`;

/** An SQL condition on a column `user` that matches the internal accounts of this server's provider. */
export const PROVIDER_ACCOUNTS = `(${PROVIDERS.map(({ users, detection }) => `${userMatches(users)} AND ${detection}`).join(' OR ')})`;

/**
 * An SQL condition on a column `user` that matches the accounts to copy and compare. It excludes the accounts
 * of MySQL itself, of the operator and of the provider.
 */
export const USER_ACCOUNTS =
  `user NOT IN ('', 'root', 'mysql', '${OPERATOR_USER}', '${REPLICATION_USER}', '${METRICS_USER}', '${POOLER_USER}')` +
  ` AND NOT ${userMatches('^mysql[.]')} AND NOT ${PROVIDER_ACCOUNTS}`;

/**
 * An SQL condition on mysql.procs_priv that matches grants on the user's routines. Routines in `mysql` belong
 * to a provider, and each Mysql manages the grants on the pooler's routines itself.
 */
export const USER_ROUTINES = `Db NOT IN ('mysql', '${OWNERS_SCHEMA}')`;

/** The authentication plugins whose password hashes work on a member, as a list of SQL literals. */
export const PASSWORD_PLUGINS = "'caching_sha2_password', 'sha256_password', 'mysql_native_password'";
