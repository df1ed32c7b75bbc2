/**
 * Fetches temporary credentials for the IAM role of the pod's service account, through IRSA or EKS Pod
 * Identity.
 */
import { readFile } from 'node:fs/promises';
import { AwsRequestHandler, CLIENT_SETTINGS } from './aws-request-handler.ts';
import type { Send } from './http-client.ts';
import { MAX_RESPONSE_BYTES, readAtMost } from './response-limits.ts';
import { storeErrorWithAdvice } from './s3-errors.ts';
import { StoreError } from './store.ts';

export interface RoleKeys {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken: string;
  /** When the credentials expire, in milliseconds since 1970. */
  readonly expires: number;
}

/** Fetches a role's credentials in one attempt; the store's retries repeat it. Throws StoreError. */
type Fetch = (signal: AbortSignal) => Promise<RoleKeys>;

/** Credentials are renewed this many milliseconds before they expire, so that they outlast a long request. */
const RENEWAL_MARGIN_MS = 5 * 60_000;
/** While renewal fails, the old credentials are used until this many milliseconds before they expire. */
const EXPIRY_MARGIN_MS = 60_000;
const IDLE_TIMEOUT_MS = 10_000;

/**
 * The cache of credentials by role. It is global because the archiver opens a new store for each run, and it
 * stays small because a process has only its pod's role.
 */
const cache = new Map<string, RoleKeys>();

const cached =
  (role: string, fetch: Fetch): Fetch =>
  async (signal) => {
    const old = cache.get(role);
    if (old && old.expires - RENEWAL_MARGIN_MS > Date.now()) return old;
    try {
      const keys = await fetch(signal);
      cache.set(role, keys);
      return keys;
    } catch (error) {
      const isTransient = error instanceof StoreError && error.reason === 'unavailable';
      if (old && isTransient && old.expires - EXPIRY_MARGIN_MS > Date.now()) return old;
      throw error;
    }
  };

export const webIdentity = (roleArn: string, tokenFile: string, sts: URL, send: Send): Fetch =>
  cached(`${sts} ${tokenFile} ${roleArn}`, async (signal) => {
    const { fromWebToken } = await import('./aws-sdk.ts');
    const exchange = new AwsRequestHandler(send, { silence: IDLE_TIMEOUT_MS }, signal);
    const assume = fromWebToken({
      roleArn,
      roleSessionName: 'mysql-operator',
      webIdentityToken: await tokenIn(tokenFile, 'AWS_WEB_IDENTITY_TOKEN_FILE'),
      clientConfig: { ...CLIENT_SETTINGS, endpoint: sts.href, requestHandler: exchange },
    });
    try {
      const { accessKeyId, secretAccessKey, sessionToken, expiration } = await assume();
      return checked(accessKeyId, secretAccessKey, sessionToken, Number(expiration));
    } catch (error) {
      throw storeErrorWithAdvice(
        `assume the role ${roleArn} at ${sts.origin}`,
        exchange.refusalOf(error),
        "Check the role's trust policy, and the service account's annotation eks.amazonaws.com/role-arn",
      );
    }
  });

/**
 * Returns a function that fetches credentials from the EKS Pod Identity agent. The SDK's fromHttp is not
 * used, because it accepts no HTTP client or abort signal, and does not limit the response.
 */
export const podIdentity = (tokenFile: string, agent: URL, send: Send): Fetch =>
  cached(`${agent} ${tokenFile}`, async (signal) => {
    const headers = { authorization: await tokenIn(tokenFile, 'AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE') };
    const { status, body } = await send(
      { method: 'GET', url: agent, headers, silence: IDLE_TIMEOUT_MS },
      signal,
    );
    const json = await readAtMost(body, MAX_RESPONSE_BYTES);
    try {
      const { AccessKeyId, SecretAccessKey, Token, Expiration } = JSON.parse(String(json));
      return checked(AccessKeyId, SecretAccessKey, Token, Date.parse(Expiration));
    } catch {
      throw storeErrorWithAdvice(
        `get credentials from the Pod Identity agent at ${agent.origin}`,
        { status },
        "Check the role's trust policy, and the service account's Pod Identity association",
      );
    }
  });

function checked(
  accessKeyId: unknown,
  secretAccessKey: unknown,
  sessionToken: unknown,
  expires: number,
): RoleKeys {
  if (isHeaderValue(accessKeyId) && isHeaderValue(secretAccessKey) && isHeaderValue(sessionToken) && expires)
    return { accessKeyId, secretAccessKey, sessionToken, expires };
  throw new Error('the reply has no keys');
}

export const isHeaderValue = (value: unknown): value is string =>
  typeof value === 'string' && /^[ -~]+$/.test(value);

/** Reads the service account token. It is not cached, because the kubelet rotates it. */
async function tokenIn(file: string, variable: string): Promise<string> {
  try {
    return (await readFile(file, 'utf8')).trim();
  } catch (cause) {
    throw new StoreError(
      'refused',
      `${file} cannot be read: mount the service account's token there, or correct ${variable}`,
      { cause },
    );
  }
}
