/**
 * Opens a Mysql's backup store for the archiver, with the credentials, CA and encryption key from its
 * Secrets.
 */
import type { Secret } from 'kubernetes-types/core/v1.d.ts';
import type { MysqlSpec } from '../../api/mysql.ts';
import { credentialKeys, storeEnv } from '../../api/object-store-env.ts';
import type { Cluster } from '../../kubernetes/client-interface.ts';
import { readStorePolicy, type StorePolicy } from '../../runtime/config.ts';
import { ACTIVE_KEY_NAME, type Key, keyFrom, requireKey } from '../repository/encryption.ts';
import { storeFrom, stsAddress } from '../store/from-env.ts';
import { proxyFrom } from '../store/http-proxy-settings.ts';
import { type Store, StoreError } from '../store/store.ts';
import { isListedPrefix, originOf, refusalOf, usesOwnIdentity } from './allowed-stores.ts';
import { isCrossNamespacePrefix } from './detect-cross-namespace-prefix.ts';

export interface OpenedBucket {
  readonly store: Store;
  /** The encryption key, or undefined if backups are not encrypted. */
  readonly key: Key | undefined;
}

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * The archiver's settings for multipart uploads. Concurrent uploads share the memory of one process, so each
 * gets one buffer of the smallest part size that stores accept.
 */
const UPLOAD_OPTIONS = { part: 5 * 1024 * 1024, buffers: 1 } as const;
/**
 * How long a failing store is retried. The time is short because the event's sender waits for the response
 * and has retries of its own.
 */
const RETRY_SECONDS = '20';

export interface BucketPorts {
  readonly cluster: Cluster;
  /** The archiver's own environment, which supplies the identity for a Mysql that names no credentials. */
  readonly env: Environment;
  /** The endpoints and buckets that the archiver may use. By default, the policy is read from `env`. */
  readonly policy?: StorePolicy;
  /** Creates the store's client. By default, it connects to the store that the Mysql names. */
  readonly open?: typeof storeFrom;
}

/**
 * Checks the store against the archiver's policy, reads its Secrets and opens it. Throws StoreError,
 * Permanent or Retryable.
 */
export async function openBucket(
  namespace: string,
  { store, encryptionSecret }: NonNullable<MysqlSpec['backup']>,
  { cluster, env: own, policy = readStorePolicy(own), open = storeFrom }: BucketPorts,
  signal: AbortSignal,
): Promise<OpenedBucket> {
  const identity = usesOwnIdentity(store) ? fromOwnRole(own) : undefined;
  const refusal = refusalOf(store, policy);
  if (refusal) throw new StoreError('refused', refusal);
  if (
    identity &&
    !isListedPrefix(store, policy) &&
    (await isCrossNamespacePrefix(namespace, store, cluster, signal))
  )
    throw new StoreError(
      'refused',
      "the prefix leads into another namespace's folder: correct spec.backup.store.prefix, or have it added to the archiver's IDENTITY_BUCKETS",
    );
  // Ignore the Mysql's CA when the archiver uses its own identity: only the administrator decides which
  // servers are trusted with that identity.
  const caSecret = identity ? undefined : store.caSecret;
  const read = (name: string | undefined): Promise<Secret | undefined> =>
    name ? cluster.get('Secret', namespace, name, signal) : Promise.resolve(undefined);
  const [credentials, ca, keys] = await Promise.all(
    [store.credentialsSecret, caSecret, encryptionSecret].map(read),
  );
  return {
    store: open(
      {
        ...(identity ?? fromSecret(credentials, credentialKeys(store))),
        ...storeEnv(store),
        // Pass the normalized origin that the policy checked, because another parser could read the raw text
        // differently.
        ...(store.endpoint && { STORE_ENDPOINT: originOf(store) }),
        ...proxyFrom(own),
        STORE_RETRY_SECONDS: own.STORE_RETRY_SECONDS || RETRY_SECONDS,
      },
      { ca: bytesIn(ca, 'ca.crt')?.toString(), isRoleShared: !store.credentialsSecret, ...UPLOAD_OPTIONS },
    ),
    key: encryptionSecret ? requireKey(keyIn(keys)) : undefined,
  };
}

const fromSecret = (secret: Secret | undefined, keys: readonly string[]): Environment =>
  Object.fromEntries(keys.map((name) => [name, bytesIn(secret, name)?.toString()]));

/**
 * Returns the archiver's own AWS_* variables, which EKS injects when the service account has an IAM role.
 * Throws StoreError if they contain no identity.
 */
function fromOwnRole(own: Environment): Environment {
  if (own.AWS_ROLE_ARN || own.AWS_CONTAINER_CREDENTIALS_FULL_URI || own.AWS_ACCESS_KEY_ID)
    return {
      ...Object.fromEntries(Object.entries(own).filter(([name]) => name.startsWith('AWS_'))),
      // Pin the STS endpoint. This pod's token gives access to the backups of all namespaces, so no Mysql may
      // influence where the token is sent.
      AWS_STS_ENDPOINT: own.AWS_STS_ENDPOINT || stsAddress(ownRegion(own)),
    };
  throw new StoreError(
    'refused',
    'the binary log cannot be archived without credentials: name a Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in ' +
      'spec.backup.store.credentialsSecret, or give the service account mysql-operator-archive an IAM role',
  );
}

/**
 * Returns the region of the STS endpoint for the archiver's own role. Any region in the role's AWS partition
 * works, because the credentials are valid in the whole partition.
 */
function ownRegion({ AWS_REGION, AWS_DEFAULT_REGION, AWS_ROLE_ARN = '' }: Environment): string {
  const inPartition: Environment = { 'aws-cn': 'cn-north-1', 'aws-us-gov': 'us-gov-west-1' };
  return AWS_REGION || AWS_DEFAULT_REGION || inPartition[AWS_ROLE_ARN.split(':')[1] ?? ''] || 'us-east-1';
}

function keyIn(secret: Secret | undefined): Key | undefined {
  const text = bytesIn(secret, ACTIVE_KEY_NAME);
  return text && keyFrom(text);
}

function bytesIn(secret: Secret | undefined, key: string): Buffer | undefined {
  const value = secret?.data?.[key];
  return value === undefined ? undefined : Buffer.from(value, 'base64');
}
