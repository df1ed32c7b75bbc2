/**
 * Reads the Azure container and credentials from environment variables. Error messages never quote a value of
 * the Secret.
 */
import { isIP } from 'node:net';
import { credentialsSourceOf, type SettingsOrigin } from './error-advice.ts';
import { invalidSetting } from './store.ts';

type Environment = Readonly<Record<string, string | undefined>>;

export interface AzureSettings {
  /** The container's URL. It has no query with a SAS token, so messages may show it. */
  readonly container: URL;
  readonly credentials: { readonly account: string; readonly key: string } | { readonly sasToken: string };
}

/** Parses and validates the Azure settings. Throws a StoreError that names what to correct. */
export function azureSettings(env: Environment, origin: SettingsOrigin): AzureSettings {
  const { STORE_BUCKET: name = '', STORE_ENDPOINT = '' } = env;
  if (!/^[a-z0-9]+(-[a-z0-9]+)*$/.test(name))
    throw invalidSetting(
      `STORE_BUCKET is "${name}", which is not a valid container name: set ${origin.field}.bucket`,
    );
  // Azure may rewrite names with a backslash or a trailing dot, and a listing would then miss them.
  if (/\\|\.(\/|$)/.test(env.STORE_PREFIX ?? ''))
    throw invalidSetting(
      `STORE_PREFIX must have no backslash, and no folder that ends in a dot: correct ${origin.field}.prefix`,
    );
  const endpoint = URL.parse(STORE_ENDPOINT);
  // The message does not quote the endpoint, because addresses from the Azure portal may end in a SAS token.
  if (!endpoint || !/^https?:$/.test(endpoint.protocol) || endpoint.href !== `${endpoint.origin}/`)
    throw invalidSetting(
      `STORE_ENDPOINT must be an address like https://ACCOUNT.blob.core.windows.net: correct ${origin.field}.endpoint`,
    );
  const secret = secretIn(env, origin);
  const { hostname } = endpoint;
  const isPathStyle = isIP(hostname) !== 0 || !hostname.includes('.');
  const account = env.AZURE_STORAGE_ACCOUNT?.trim() || (isPathStyle ? '' : hostname.replace(/\..*/, ''));
  if (!/^[a-z0-9]{3,24}$/.test(account))
    throw invalidSetting(
      `the storage account's name is missing or invalid: set AZURE_STORAGE_ACCOUNT in ${credentialsSourceOf(origin)} to it`,
    );
  return {
    container: new URL(isPathStyle ? `${account}/${name}` : name, endpoint),
    credentials: 'key' in secret ? { account, ...secret } : secret,
  };
}

function secretIn(
  env: Environment,
  origin: SettingsOrigin,
): { readonly key: string } | { readonly sasToken: string } {
  // Strip whitespace and quotes: `kubectl create secret --from-file` keeps the line break, and `az` prints a
  // JSON string by default.
  const [key, token] = [env.AZURE_STORAGE_KEY, env.AZURE_STORAGE_SAS_TOKEN].map((value) =>
    value?.trim().replace(/^"(.*)"$/, '$1'),
  );
  const holder = credentialsSourceOf(origin);
  if (key && token)
    throw invalidSetting(`${holder} has both AZURE_STORAGE_KEY and AZURE_STORAGE_SAS_TOKEN: remove one`);
  if (key) {
    if (/^[A-Za-z0-9+/]+={0,2}$/.test(key)) return { key };
    throw invalidSetting(
      `AZURE_STORAGE_KEY in ${holder} is not an account key: give the key alone, not a connection string`,
    );
  }
  if (token) {
    const sasToken = token.replace(/^\?/, '');
    if (!/[?#\s]/.test(sasToken) && /^\w+=[^;]*$/.test(sasToken) && new URLSearchParams(sasToken).has('sig'))
      return { sasToken };
    throw invalidSetting(
      `AZURE_STORAGE_SAS_TOKEN in ${holder} is not a SAS token: give all that follows the ? of a SAS URL`,
    );
  }
  // The message names both causes, because a pod cannot distinguish a missing Secret from one without these
  // keys.
  throw invalidSetting(
    origin.secret
      ? `${holder} does not exist, or has neither AZURE_STORAGE_KEY nor AZURE_STORAGE_SAS_TOKEN: ` +
          `make it in the namespace of the Mysql, or correct ${origin.field}.credentialsSecret`
      : `Azure needs credentials: name a Secret with AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN in ${origin.field}.credentialsSecret`,
  );
}
