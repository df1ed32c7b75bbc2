/** The keys of the Secrets `<name>-credentials` and `<name>-certificate`, and how they are read. */
import { hash, X509Certificate } from 'node:crypto';
import type { Secret } from 'kubernetes-types/core/v1.d.ts';

export const SECRET_KEY = {
  operator: 'operator-password',
  replication: 'replication-password',
  root: 'root-password',
  groupName: 'group-name',
} as const;
/** In a member's mount alone: root-password of spec.credentialsSecret, which wins over the generated one. */
export const USER_ROOT_KEY = 'user-root-password';
/** Only once spec.metrics has been set. */
export const METRICS_KEY = 'metrics-password';
/** Only once spec.pooler has been set. The pooler's own account has it. */
export const POOLER_KEY = 'pooler-password';
/** Only once there has been a MysqlDatabase. The passwords of its users are derived from it. */
export const SHARING_KEY = 'sharing-key';
export type SecretKey =
  | (typeof SECRET_KEY)[keyof typeof SECRET_KEY]
  | typeof METRICS_KEY
  | typeof POOLER_KEY
  | typeof SHARING_KEY
  | `password.${string}`;

/** Where the password of a user in spec.users stands. */
export const passwordKey = (user: string): SecretKey => `password.${user}`;

/** kubectl keeps the line break at the end of a file; the pod's scripts drop it too. */
export const withoutFinalBreaks = (value: string): string => value.replace(/\n+$/, '');

/** The decoded value of a key; undefined when it is absent or empty. */
export function valueIn(secret: Secret | undefined, key: SecretKey): string | undefined {
  const value = secret?.data?.[key];
  return value ? withoutFinalBreaks(Buffer.from(value, 'base64').toString('utf8')) : undefined;
}

export const PAIR_KEY = { certificate: 'tls.crt', key: 'tls.key', authority: 'ca.crt' } as const;

export const textIn = (secret: Secret | undefined, key: string): string =>
  Buffer.from(secret?.data?.[key] ?? '', 'base64').toString('utf8');

/** A reconcile reads the same few certificates several times, and OpenSSL is slow to parse them. */
const parsed = new Map<string, X509Certificate | undefined>();
const MOST_PARSED = 32;
const MOST_CACHED_PEM_CHARACTERS = 8_192;

/** The first certificate of a PEM; undefined when there is none that can be read. */
export function certificateIn(pem: string): X509Certificate | undefined {
  if (pem.length > MOST_CACHED_PEM_CHARACTERS) return parse(pem);
  // a substring as the key would keep the whole text of its Secret in memory
  const key = hash('sha256', pem);
  if (!parsed.has(key)) {
    if (parsed.size >= MOST_PARSED) parsed.clear();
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

/** Digests of the certificates before this one, newest first: a member shows the last one that it could load. */
export const EARLIER = 'earlier';

/** SHA-256 of the certificates that a member may show, as X509Certificate gives it. */
export const knownCertificates = (live: Secret | undefined): readonly string[] =>
  pinnedIn((key) => textIn(live, key));

/** The same, wherever the keys of the Secret are read from. */
export function pinnedIn(textOf: (key: string) => string): readonly string[] {
  const newest = certificateIn(textOf(PAIR_KEY.certificate));
  const earlier = textOf(EARLIER).split('\n').filter(Boolean);
  return newest ? [newest.fingerprint256, ...earlier] : earlier;
}
