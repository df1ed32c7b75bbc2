/**
 * Converts the object store settings of a Mysql into the environment variables that
 * src/backup/store/from-env.ts reads.
 */
import type { MysqlSpec } from './mysql.ts';

type Store = NonNullable<MysqlSpec['backup']>['store'];

const CREDENTIALS = {
  s3: ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY', 'AWS_SESSION_TOKEN'],
  azure: ['AZURE_STORAGE_ACCOUNT', 'AZURE_STORAGE_KEY', 'AZURE_STORAGE_SAS_TOKEN'],
} as const;

/**
 * Returns the keys of the store's credentials Secret. Each becomes an environment variable of the same name.
 */
export const credentialKeys = ({ provider = 's3' }: Store): readonly string[] => CREDENTIALS[provider];

/** Returns the environment variables that describe the object store, excluding its credentials. */
export const storeEnv = ({
  provider,
  bucket,
  prefix,
  endpoint,
  region,
  forcePathStyle,
  credentialsSecret,
}: Store): Readonly<Record<string, string>> => ({
  ...(provider === 'azure' && { STORE_PROVIDER: provider }),
  STORE_BUCKET: bucket,
  ...(prefix && { STORE_PREFIX: prefix }),
  ...(endpoint && { STORE_ENDPOINT: endpoint }),
  ...(region && { AWS_REGION: region }),
  ...(forcePathStyle !== undefined && { STORE_FORCE_PATH_STYLE: `${forcePathStyle}` }),
  ...(credentialsSecret && { CREDENTIALS_SECRET: credentialsSecret }),
});
