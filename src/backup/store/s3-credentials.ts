/**
 * Chooses the S3 credentials: static access keys, or the IAM role of the pod's service account. The SDK's
 * default chain is not used, because it falls back to instance metadata and would give every namespace the
 * node's role.
 */
import { credentialsSourceOf, type SettingsOrigin } from './error-advice.ts';
import { createStoreHttpClient, type SenderOptions } from './http-client.ts';
import { isHeaderValue, podIdentity, webIdentity } from './iam-roles.ts';
import { invalidSetting } from './store.ts';

type Environment = Readonly<Record<string, string | undefined>>;

export interface Keys {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

/**
 * Returns the current access keys. It is called for every request, because a role's keys expire. Throws
 * StoreError.
 */
export type Credentials = (signal: AbortSignal) => Promise<Keys>;

/**
 * Returns the credentials that the environment configures. `sts` is the STS address, unless AWS_STS_ENDPOINT
 * overrides it. Throws StoreError.
 */
export function credentialsFrom(env: Environment, sts: string, toSts: SenderOptions): Credentials {
  const { origin } = toSts;
  // The values are trimmed, because `kubectl create secret --from-file` keeps the line break.
  const accessKeyId = headerIn(env, 'AWS_ACCESS_KEY_ID', origin);
  const secretAccessKey = env.AWS_SECRET_ACCESS_KEY?.trim();
  const sessionToken = headerIn(env, 'AWS_SESSION_TOKEN', origin);
  if (accessKeyId && secretAccessKey) {
    const keys = { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) };
    return async () => keys;
  }
  const role = !origin.secret && !accessKeyId && !secretAccessKey && roleFrom(env, sts, toSts);
  if (role) return role;
  const missing = accessKeyId ? 'AWS_SECRET_ACCESS_KEY' : 'AWS_ACCESS_KEY_ID';
  // The message names both causes, because a pod cannot distinguish a missing Secret from one without these
  // keys.
  if (origin.secret && !accessKeyId && !secretAccessKey)
    throw invalidSetting(
      `the Secret ${origin.secret} does not exist, or has neither AWS_ACCESS_KEY_ID nor AWS_SECRET_ACCESS_KEY: ` +
        `make it in the namespace of the Mysql, or correct ${origin.field}.credentialsSecret`,
    );
  throw invalidSetting(
    origin.secret
      ? `${missing} is missing: add this key to the Secret ${origin.secret}, which ${origin.field}.credentialsSecret names`
      : `${missing} is missing: name a Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in ` +
          `${origin.field}.credentialsSecret, or give the pod's service account an IAM role`,
  );
}

function roleFrom(env: Environment, sts: string, toSts: SenderOptions): Credentials | undefined {
  const { AWS_ROLE_ARN: arn, AWS_WEB_IDENTITY_TOKEN_FILE: webToken } = env;
  if (arn && webToken) {
    const setting = 'AWS_STS_ENDPOINT';
    return webIdentity(
      arn,
      webToken,
      addressOf(setting, env[setting] || sts),
      createStoreHttpClient({ ...toSts, setting }),
    );
  }
  const setting = 'AWS_CONTAINER_CREDENTIALS_FULL_URI';
  const { [setting]: agent, AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: podToken } = env;
  if (!agent || !podToken) return undefined;
  // Use no proxy: the Pod Identity agent runs on this node, and a proxy must not see the token.
  const send = createStoreHttpClient({
    origin: toSts.origin,
    setting,
    toTrust: 'Put its CA in NODE_EXTRA_CA_CERTS',
  });
  return podIdentity(podToken, addressOf(setting, agent), send);
}

function addressOf(variable: string, text: string): URL {
  const url = URL.parse(text);
  if (url && ['http:', 'https:'].includes(url.protocol)) return url;
  throw invalidSetting(`${variable} is "${text}", but must begin with https:// or http://`);
}

function headerIn(env: Environment, name: string, origin: SettingsOrigin): string | undefined {
  const value = env[name]?.trim();
  if (!value || isHeaderValue(value)) return value;
  throw invalidSetting(`${name} must be one line of ASCII: correct it in ${credentialsSourceOf(origin)}`);
}
