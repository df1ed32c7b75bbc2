/**
 * Decides which endpoints, buckets and prefixes the archiver may use for a Mysql. The limits exist because
 * all namespaces share the archiver's network access and identity. This file does no I/O.
 */
import type { MysqlSpec } from '../../api/mysql.ts';
import { AMAZON, type StorePolicy } from '../../runtime/config.ts';
import { startOf } from '../repository/backup-object-names.ts';

export type StoreSpec = NonNullable<MysqlSpec['backup']>['store'];

const FIELD = 'spec.backup.store';
const OWN_CREDENTIALS = `set ${FIELD}.credentialsSecret`;

export const usesOwnIdentity = (store: StoreSpec): boolean =>
  !store.credentialsSecret && store.provider !== 'azure';

/**
 * Returns why the archiver must not use this store and how to fix that, or undefined if the store is allowed.
 */
export function refusalOf(store: StoreSpec, policy: StorePolicy): string | undefined {
  const { allowedEndpoints, identityEndpoints, identityBuckets } = policy;
  if (store.endpoint && URL.parse(store.endpoint)?.pathname !== '/')
    return `an endpoint is an address like https://s3.example.com, without a path: correct ${FIELD}.endpoint`;
  const correct = `correct ${FIELD}.${store.endpoint || isAmazon(store) ? 'endpoint' : 'region'}`;
  if (allowedEndpoints.length > 0 && !isAmong(allowedEndpoints, store))
    return `this endpoint is not among the archiver's ALLOWED_ENDPOINTS: have it added, or ${correct}`;
  if (!usesOwnIdentity(store)) return undefined;
  if (!isAmong([AMAZON, ...identityEndpoints], store))
    return `the archiver's own identity is only for Amazon S3 over HTTPS and its IDENTITY_ENDPOINTS: have this endpoint added, ${OWN_CREDENTIALS}, or ${correct}`;
  if (identityBuckets.length > 0 && !identityBuckets.some((entry) => covers(entry, store)))
    return `this bucket and prefix are not among the archiver's IDENTITY_BUCKETS: have them added, ${OWN_CREDENTIALS}, or correct ${FIELD}.bucket and prefix`;
  if (mayEnterOtherBackups(foldersOf(store)))
    return `the prefix could lead into a backup or the binlog archive of another Mysql: correct ${FIELD}.prefix`;
  return undefined;
}

const isAmong = (endpoints: readonly string[], store: StoreSpec): boolean =>
  endpoints.some((one) => (one === AMAZON ? isAmazon(store) : one === destinationOf(store)));

/**
 * Returns the origin that requests are really sent to. In virtual-hosted style it includes the bucket name,
 * which could otherwise select any subdomain of an allowed endpoint.
 */
const destinationOf = (store: StoreSpec): string | undefined =>
  store.forcePathStyle === false && store.provider !== 'azure'
    ? originOf(store)?.replace('://', () => `://${store.bucket}.`)
    : originOf(store);

export const originOf = ({ endpoint = '' }: StoreSpec): string | undefined => URL.parse(endpoint)?.origin;

const REGION = '[a-z]{2}(-gov)?-[a-z]+-[0-9]+';
/**
 * Patterns for the S3 service's hosts under amazonaws.com. Other names in that domain are controlled by
 * customers (instances, load balancers, API gateways). A bucket's own host is excluded too, because `bucket`
 * would then name a folder in it.
 */
const S3_HOSTS = [
  's3',
  's3-external-1',
  `s3-${REGION}`,
  `s3(-fips)?([.]dualstack)?[.]${REGION}`,
  `bucket[.]vpce-[a-z0-9-]+[.]s3[.]${REGION}[.]vpce`,
];
const S3 = new RegExp(`^https://(${S3_HOSTS.join('|')})[.]amazonaws[.]com([.]cn)?$`);

/**
 * True if the store is Amazon S3 over HTTPS. Without an endpoint the region is checked, because it becomes
 * part of the host name.
 */
const isAmazon = (store: StoreSpec): boolean =>
  store.endpoint ? S3.test(originOf(store) ?? '') : new RegExp(`^(${REGION})?$`).test(store.region ?? '');

/**
 * True if an entry of the allowlist IDENTITY_BUCKETS (`bucket` or `bucket/prefix`) matches the store. The
 * prefix must be equal and not merely start with the entry, because each namespace keeps its backups in a
 * subfolder of that prefix, which a longer prefix could enter.
 */
const covers = (entry: string, { bucket, prefix = '' }: StoreSpec): boolean =>
  entry.includes('/') ? normalizePath(entry) === normalizePath(`${bucket}/${prefix}`) : entry === bucket;

const normalizePath = (path: string): string => path.split('/').filter(Boolean).join('/');

/**
 * Splits the store's prefix into folder names. A backslash separates too, because a store on a file system
 * may treat it as a slash.
 */
export const foldersOf = ({ prefix = '' }: StoreSpec): readonly string[] =>
  prefix.split(/[/\\]/).filter(Boolean);

/** True if two stores name the same bucket. In Amazon S3, a name means the same bucket at every endpoint. */
export const isSameBucket = (a: StoreSpec, b: StoreSpec): boolean =>
  a.bucket === b.bucket && (isAmazon(a) ? isAmazon(b) : originOf(a) === originOf(b));

/**
 * True if IDENTITY_BUCKETS lists this exact bucket and prefix. The prefix is then allowed even if it contains
 * the name of another namespace.
 */
export const isListedPrefix = (store: StoreSpec, { identityBuckets }: StorePolicy): boolean =>
  identityBuckets.some((entry) => entry.includes('/') && covers(entry, store));

const TIMELINE = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/**
 * True if a store prefix, given as its folder names, could point inside a backup or the binlog archive of
 * another Mysql: it contains `.`, `..`, `log/<timeline UUID>` or `backups/<backup name>`.
 *
 * Every key ends in namespace/name/kind/folder/object, so no prefix gives two Mysqls the same key, but one
 * Mysql could add objects inside the other's folders. An ordinary prefix such as company/mysql/backups is
 * allowed, because the other Mysql's listings ignore the objects under it.
 */
function mayEnterOtherBackups(folders: readonly string[]): boolean {
  return folders.some(
    (folder, index) =>
      folder === '.' ||
      folder === '..' ||
      (folders[index - 1] === 'log' && TIMELINE.test(folder)) ||
      (folders[index - 1] === 'backups' && startOf(folder) !== undefined),
  );
}
