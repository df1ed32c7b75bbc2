/** Reads the settings of a source's pod from its environment and its mounted Secrets. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pinnedCertificateFingerprints } from '../api/secret-keys-and-values.ts';
import {
  HEADERS_FOLDERS,
  type SinkAddress,
  SOURCE_STATUS_PORT,
  SOURCE_USER,
  type SourceSettings,
} from '../api/source.ts';
import type { Target } from '../mysql/sql/connect.ts';
import type { Destination } from './endpoint.ts';

export interface PodSettings extends SourceSettings {
  readonly sink: Destination;
  readonly deadLetterSink?: Destination;
  readonly pod: string;
  readonly notifyUrl: string;
  readonly statusHost: string | undefined;
  readonly statusPort: number;
  /** `primary` and `members` read the password and certificates on each call, because both can be rotated. */
  primary(): Target;
  members(): Target[];
}

const CONNECT_TIMEOUT_MS = 5_000;
/**
 * The size limit of a query's result. Text that the server converts to UTF-8 can triple in size, so the limit
 * must hold three times the largest row.
 */
const REPLY_LIMIT_BYTES = 32 * 2 ** 20;

function textOf(folder: string, key: string): string {
  try {
    return readFileSync(join(folder, key), 'utf8');
  } catch {
    return '';
  }
}

/**
 * Adds to a sink's address a function that reads its HTTP headers, one from each file of a mounted Secret.
 * Names that begin with two dots are skipped, because those are the kubelet's own files.
 */
function withHeaders(address: SinkAddress, folder: string): Destination {
  const readHeaders = (): Record<string, string> =>
    Object.fromEntries(
      readdirSync(folder).flatMap((name) =>
        name.startsWith('..') ? [] : [[name, textOf(folder, name).trim()]],
      ),
    );
  return address.headersFrom ? { ...address, readHeaders } : address;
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
    sink: withHeaders(settings.sink, env.SINK_HEADERS ?? HEADERS_FOLDERS.sink),
    ...(settings.deadLetterSink && {
      deadLetterSink: withHeaders(
        settings.deadLetterSink,
        env.DEAD_LETTER_HEADERS ?? HEADERS_FOLDERS.deadLetterSink,
      ),
    }),
    pod: required('POD_NAME'),
    notifyUrl: required('NUDGE_URL'),
    statusHost: env.LISTEN_HOST,
    statusPort: Number(env.STATUS_PORT ?? SOURCE_STATUS_PORT),
    primary: () => targetOf(primary),
    members: () => members.map(targetOf),
  };
}
