/** Reads the settings of a source's pod from its environment and its mounted Secrets. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pinnedCertificateFingerprints } from '../api/secret-keys-and-values.ts';
import { SOURCE_STATUS_PORT, SOURCE_USER, type SourceSettings } from '../api/source.ts';
import type { Target } from '../mysql/sql/connect.ts';

export interface PodSettings extends SourceSettings {
  readonly pod: string;
  readonly notifyUrl: string;
  readonly statusHost: string | undefined;
  readonly statusPort: number;
  /** These two read the password and the certificates anew, because both can be rotated. */
  primary(): Target;
  members(): Target[];
}

const CONNECT_TIMEOUT_MS = 5_000;
/** The size of a session's replies. A converted text can take three times the bytes of the largest row. */
const REPLY_LIMIT_BYTES = 32 * 2 ** 20;

function textOf(folder: string, key: string): string {
  try {
    return readFileSync(join(folder, key), 'utf8');
  } catch {
    return '';
  }
}

export function settingsFrom(env: NodeJS.ProcessEnv): PodSettings {
  const required = (name: string): string => {
    const value = env[name];
    if (!value) throw new Error(`${name} is not set. The operator runs this program for each MysqlSource`);
    return value;
  };
  const { CREDENTIALS = '/etc/mysql-credentials', TLS = '/etc/mysql-tls' } = env;
  const targetOf = (address: string): Target => {
    const [host = '', port] = address.split(':');
    return {
      name: host,
      host,
      port: Number(port),
      user: SOURCE_USER,
      password: textOf(CREDENTIALS, 'password'),
      certificates: pinnedCertificateFingerprints((key) => textOf(TLS, key)),
      connectTimeout: CONNECT_TIMEOUT_MS,
      replyLimit: REPLY_LIMIT_BYTES,
    };
  };
  const settings: SourceSettings = JSON.parse(required('SOURCE_SETTINGS'));
  const [primary, members] = [required('PRIMARY'), env.MEMBERS?.split(',').filter(Boolean) ?? []];
  return {
    ...settings,
    pod: required('POD_NAME'),
    notifyUrl: required('NUDGE_URL'),
    statusHost: env.LISTEN_HOST,
    statusPort: Number(env.STATUS_PORT ?? SOURCE_STATUS_PORT),
    primary: () => targetOf(primary),
    members: () => members.map(targetOf),
  };
}
