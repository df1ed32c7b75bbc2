/** Where the archiver may go for a Mysql. All namespaces share its network access and its identity. Pure. */
import type { MysqlSpec } from '../../api/mysql.ts';
import { AMAZON, type StorePolicy } from '../../runtime/config.ts';
import { startOf } from '../repository/names.ts';

export type Store = NonNullable<MysqlSpec['backup']>['store'];

const FIELD = 'spec.backup.store';
const OWN_CREDENTIALS = `set ${FIELD}.credentialsSecret`;

export const usesOwnIdentity = (store: Store): boolean =>
  !store.credentialsSecret && store.provider !== 'azure';

/** Why the archiver must not use this store, with the way out. Undefined: it may. */
export function refusalOf(store: Store, policy: StorePolicy): string | undefined {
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
  if (intrudes(foldersOf(store)))
    return `the prefix could lead into a backup or the binlog archive of another Mysql: correct ${FIELD}.prefix`;
  return undefined;
}

const isAmong = (endpoints: readonly string[], store: Store): boolean =>
  endpoints.some((one) => (one === AMAZON ? isAmazon(store) : one === destinationOf(store)));

/** In virtual-hosted style, `bucket` could name any host below a listed one. */
const destinationOf = (store: Store): string | undefined =>
  store.forcePathStyle === false && store.provider !== 'azure'
    ? originOf(store)?.replace('://', () => `://${store.bucket}.`)
    : originOf(store);

export const originOf = ({ endpoint = '' }: Store): string | undefined => URL.parse(endpoint)?.origin;

const REGION = '[a-z]{2}(-gov)?-[a-z]+-[0-9]+';
/** Customers control other names in this domain: instances, load balancers, API gateways. A bucket's own host would turn `bucket` into a folder. */
const S3_HOSTS = [
  's3',
  's3-external-1',
  `s3-${REGION}`,
  `s3(-fips)?([.]dualstack)?[.]${REGION}`,
  `bucket[.]vpce-[a-z0-9-]+[.]s3[.]${REGION}[.]vpce`,
];
const S3 = new RegExp(`^https://(${S3_HOSTS.join('|')})[.]amazonaws[.]com([.]cn)?$`);

/** Without an endpoint, the region becomes a part of the host's name. */
const isAmazon = (store: Store): boolean =>
  store.endpoint ? S3.test(originOf(store) ?? '') : new RegExp(`^(${REGION})?$`).test(store.region ?? '');

/** A listed prefix does not cover longer ones: those are the folders of namespaces. */
const covers = (entry: string, { bucket, prefix = '' }: Store): boolean =>
  entry.includes('/') ? normal(entry) === normal(`${bucket}/${prefix}`) : entry === bucket;

const normal = (path: string): string => path.split('/').filter(Boolean).join('/');

/** A store on a file system may take a backslash for a slash. */
export const foldersOf = ({ prefix = '' }: Store): readonly string[] => prefix.split(/[/\\]/).filter(Boolean);

/** Amazon's buckets have one name at all of its endpoints. */
export const isSameBucket = (a: Store, b: Store): boolean =>
  a.bucket === b.bucket && (isAmazon(a) ? isAmazon(b) : originOf(a) === originOf(b));

/** The installer has named this very prefix, whatever a namespace is called. */
export const isPinned = (store: Store, { identityBuckets }: StorePolicy): boolean =>
  identityBuckets.some((entry) => entry.includes('/') && covers(entry, store));

const TIMELINE = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/**
 * Every key ends in namespace/name/kind/folder/object, so no prefix gives two Mysqls the same key. But one could add objects to a backup or a
 * timeline of another. A prefix like company/mysql/backups is an ordinary one, and the catalogues pass over what lies there.
 */
function intrudes(folders: readonly string[]): boolean {
  return folders.some(
    (folder, index) =>
      folder === '.' ||
      folder === '..' ||
      (folders[index - 1] === 'log' && TIMELINE.test(folder)) ||
      (folders[index - 1] === 'backups' && startOf(folder) !== undefined),
  );
}
