/**
 * Creates a Store from environment variables: those of a Job's pod, or those that the archiver derives from a
 * Mysql.
 */
import { existsSync, readFileSync } from 'node:fs';
import { AzureStore } from './azure.ts';
import { azureSettings } from './azure-settings.ts';
import type { SettingsOrigin } from './error-advice.ts';
import { createStoreHttpClient } from './http-client.ts';
import { proxyFrom } from './http-proxy-settings.ts';
import { S3Store } from './s3.ts';
import { credentialsFrom } from './s3-credentials.ts';
import { invalidSetting, type Store } from './store.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** The path at which the store's CA certificate is mounted, if it has one. */
const CA_FILE = '/etc/store-ca/ca.crt';
const GIVE_UP_AFTER_SECONDS = 120;
const DEFAULT_PART_BYTES = 16 * 1024 * 1024;

export interface StoreDetails {
  /**
   * PEM certificates to trust in addition to Node's defaults. By default, they are read from the mounted
   * Secret.
   */
  readonly ca?: string | undefined;
  /**
   * True if the store is accessed with the archiver's own IAM role, which all namespaces share. `ca` is then
   * not trusted for connections to AWS STS, because the Mysql's owner supplies it and must not be able to
   * intercept the role's token.
   */
  readonly isRoleShared?: boolean;
  /** The size of an upload part in bytes, at least 5 MiB. The default is 16 MiB. */
  readonly part?: number;
  /** The number of upload parts in memory. With two, the default, one is filled while the other is sent. */
  readonly buffers?: 1 | 2;
}

/**
 * Returns the S3 or Azure store that `env` describes. For an invalid setting, throws a StoreError that names
 * the variable and its spec field.
 */
export function storeFrom(
  env: Environment,
  { ca, isRoleShared, part = DEFAULT_PART_BYTES, buffers = 2 }: StoreDetails = {},
): Store {
  const origin: SettingsOrigin = {
    field: env.STORE_FIELD || 'spec.backup.store',
    secret: env.CREDENTIALS_SECRET,
  };
  const caFile = env.STORE_CA || CA_FILE;
  const proxy = proxyFrom(env);
  const toStore = {
    ca: ca ?? (existsSync(caFile) ? readFileSync(caFile, 'utf8') : undefined),
    origin,
    proxy,
    ...(isRoleShared && { toTrust: 'Give the archiver its CA in NODE_EXTRA_CA_CERTS' }),
  };
  const common = {
    prefix: prefixOf(env.STORE_PREFIX ?? '', origin),
    send: createStoreHttpClient(toStore),
    origin,
    giveUpAfter: 1_000 * Number(env.STORE_RETRY_SECONDS || GIVE_UP_AFTER_SECONDS),
    part,
    buffers,
  };
  const provider = env.STORE_PROVIDER || 's3';
  if (provider === 'azure') return new AzureStore({ ...azureSettings(env, origin), ...common });
  if (provider !== 's3')
    throw invalidSetting(`STORE_PROVIDER is "${provider}": set ${origin.field}.provider to s3 or azure`);
  const region = regionOf(env, origin);
  const toSts = isRoleShared ? { ...toStore, ca: undefined } : toStore;
  return new S3Store({
    bucket: bucketAddress(env, region, origin),
    region,
    credentials: credentialsFrom(env, stsAddress(region), toSts),
    ...common,
  });
}

/**
 * Returns the bucket's base URL. A custom endpoint defaults to path style, which most stores support, and
 * Amazon S3 to virtual-hosted style.
 */
export function bucketAddress(env: Environment, region: string, { field }: SettingsOrigin): URL {
  const bucket = env.STORE_BUCKET;
  if (!bucket || /[^\w.-]/.test(bucket))
    throw invalidSetting(
      `STORE_BUCKET is "${bucket ?? ''}", which is not a valid bucket name: set ${field}.bucket`,
    );
  const pathStyle = env.STORE_FORCE_PATH_STYLE;
  if (env.STORE_ENDPOINT) {
    const endpoint = URL.parse(env.STORE_ENDPOINT);
    if (!endpoint || !['http:', 'https:'].includes(endpoint.protocol))
      throw invalidSetting(
        `STORE_ENDPOINT is "${env.STORE_ENDPOINT}", but must begin with https:// or http://: correct ${field}.endpoint`,
      );
    const path = endpoint.pathname.replace(/\/$/, '');
    if (pathStyle !== 'false') return new URL(`${path}/${bucket}/`, endpoint);
    // Parsing fails if the endpoint is an IP address, which cannot have the bucket as a subdomain.
    const hosted = URL.parse(`${endpoint.protocol}//${bucket}.${endpoint.host}${path}/`);
    if (hosted && /^[a-z\d-]+(\.[a-z\d-]+)*$/.test(bucket)) return hosted;
    throw invalidSetting(
      `${bucket}.${endpoint.hostname} is not a valid host name in lower case: remove ${field}.forcePathStyle, or correct ${field}.endpoint or ${field}.bucket`,
    );
  }
  const amazon = `s3.${region}.${domainOf(region)}`;
  // A bucket name with dots needs path style, because Amazon's wildcard certificate covers only one label.
  const isInPath = pathStyle === 'true' || bucket.includes('.');
  return new URL(isInPath ? `https://${amazon}/${bucket}/` : `https://${bucket}.${amazon}/`);
}

/** Returns the region, by default us-east-1. It is validated because it becomes part of host names. */
function regionOf({ AWS_REGION: region }: Environment, { field }: SettingsOrigin): string {
  if (region && /[^\w-]/.test(region))
    throw invalidSetting(
      `AWS_REGION is ${JSON.stringify(region)}, but may have only letters, digits, - and _: correct ${field}.region`,
    );
  return region || 'us-east-1';
}

export const stsAddress = (region: string): string => `https://sts.${region}.${domainOf(region)}/`;

const domainOf = (region: string): string =>
  region.startsWith('cn-') ? 'amazonaws.com.cn' : 'amazonaws.com';

function prefixOf(prefix: string, { field }: SettingsOrigin): string {
  const names = prefix.split('/').filter(Boolean);
  // Refuse `.` and `..`, because URL parsing would remove them.
  if (names.some((name) => name === '.' || name === '..'))
    throw invalidSetting(
      `STORE_PREFIX is "${prefix}", but must not have . or .. as a folder: correct ${field}.prefix`,
    );
  return names.map((name) => `${name}/`).join('');
}
