/** The keys of the Secrets `<name>-credentials` and `<name>-certificate`, and how they are read. */
import { hash, X509Certificate } from 'node:crypto';
import type { Secret } from 'kubernetes-types/core/v1.d.ts';

export const SECRET_KEY = {
  operator: 'operator-password',
  replication: 'replication-password',
  root: 'root-password',
  groupName: 'group-name',
} as const;
/**
 * The file name under which a member mounts `root-password` from spec.credentialsSecret. That password takes
 * precedence over the generated one.
 */
export const USER_ROOT_KEY = 'user-root-password';
/** The Secret key of the exporter's password. It is added when spec.metrics is first set. */
export const METRICS_KEY = 'metrics-password';
/** The Secret key of the password of the pooler's own account. It is added when spec.pooler is first set. */
export const POOLER_KEY = 'pooler-password';
/**
 * The Secret key of the value from which tenants' passwords are derived. It is added with the first
 * MysqlDatabase.
 */
export const SHARING_KEY = 'sharing-key';
export type SecretKey =
  | (typeof SECRET_KEY)[keyof typeof SECRET_KEY]
  | typeof METRICS_KEY
  | typeof POOLER_KEY
  | typeof SHARING_KEY
  | `password.${string}`;

/** Returns the Secret key that holds the password of a user in spec.users. */
export const passwordKey = (user: string): SecretKey => `password.${user}`;

/**
 * Removes trailing newlines, which kubectl keeps when it creates a Secret from a file. The pod's scripts
 * remove them too.
 */
export const withoutTrailingNewlines = (value: string): string => value.replace(/\n+$/, '');

/** The decoded value of a key; undefined when it is absent or empty. */
export function valueIn(secret: Secret | undefined, key: SecretKey): string | undefined {
  const value = secret?.data?.[key];
  return value ? withoutTrailingNewlines(Buffer.from(value, 'base64').toString('utf8')) : undefined;
}

export const PAIR_KEY = { certificate: 'tls.crt', key: 'tls.key', authority: 'ca.crt' } as const;

export const textIn = (secret: Secret | undefined, key: string): string =>
  Buffer.from(secret?.data?.[key] ?? '', 'base64').toString('utf8');

/**
 * A cache of parsed certificates. A reconcile reads the same few several times, and OpenSSL parses them
 * slowly.
 */
const parsed = new Map<string, X509Certificate | undefined>();
const MAX_CACHED_CERTIFICATES = 32;
const MAX_CACHED_PEM_CHARACTERS = 8_192;

/** Returns the first certificate in a PEM text, or undefined if it cannot be parsed. */
export function certificateIn(pem: string): X509Certificate | undefined {
  if (pem.length > MAX_CACHED_PEM_CHARACTERS) return parse(pem);
  // The cache key is a hash, because a substring would keep the whole text of its Secret in memory.
  const key = hash('sha256', pem);
  if (!parsed.has(key)) {
    if (parsed.size >= MAX_CACHED_CERTIFICATES) parsed.clear();
    parsed.set(key, parse(pem));
  }
  return parsed.get(key);
}

function parse(pem: string): X509Certificate | undefined {
  try {
    return new X509Certificate(pem);
  } catch {
    return undefined;
  }
}

/**
 * The Secret key that lists the fingerprints of previous certificates, newest first. They stay trusted
 * because a member presents the last certificate that it could load.
 */
export const EARLIER_CERTIFICATES_KEY = 'earlier';

/**
 * Returns the SHA-256 fingerprints of the certificates that a member may present, in the format of
 * X509Certificate.
 */
export const knownCertificates = (live: Secret | undefined): readonly string[] =>
  pinnedCertificateFingerprints((key) => textIn(live, key));

/**
 * Returns the SHA-256 fingerprints of the current and previous certificates. `textOf` reads one key of the
 * certificate Secret.
 */
export function pinnedCertificateFingerprints(textOf: (key: string) => string): readonly string[] {
  const newest = certificateIn(textOf(PAIR_KEY.certificate));
  const earlier = textOf(EARLIER_CERTIFICATES_KEY).split('\n').filter(Boolean);
  return newest ? [newest.fingerprint256, ...earlier] : earlier;
}
