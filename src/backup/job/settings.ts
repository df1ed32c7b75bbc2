/** Reads the settings of the `backup` program from the environment of the Job's pod. */

import { type MysqlRef, PROGRESS_PORT, SQL_PORT } from '../../api/object-names-labels-and-ports.ts';
import { microsOf } from '../../api/timestamp.ts';
import { Permanent } from '../../errors.ts';
import { type GtidSet, isGtidSet, isSingleGtid, parseGtidSet } from '../../mysql/gtid.ts';
import { windowStart } from '../repository/retention.ts';

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface BackupJobSettings {
  /** The Mysql that owns the backups. */
  readonly cluster: MysqlRef;
  /** The location of the backups for messages, as bucket/prefix/namespace/name. */
  readonly place: string;
  /** The spec field that configures the store, for messages. */
  readonly storeField: string;
  /** The spec field that sizes the Job's volume, for messages, if it is not the usual one. */
  readonly sizeField?: string;
  /** The retention policy, such as 30d, or undefined to keep all backups. */
  readonly keep: string | undefined;
  /** The addresses at which to look for donors. One name may resolve to several members. */
  readonly donors: readonly Address[];
  /**
   * The name of a backup to restore without binlog replay. At most one of `backup`, `targetTime` and
   * `beforeGtid` is set; with none, the latest state is restored.
   */
  readonly backup: string | undefined;
  /** Restore everything that was committed up to this time, in microseconds since 1970. */
  readonly targetTime: number | undefined;
  /** Restore everything that was committed before this transaction. */
  readonly beforeGtid: string | undefined;
  /** The transactions that the replay leaves out. */
  readonly skipGtids: GtidSet;
  /** True if the replay may continue past a change whose rows are not in the binary log. */
  readonly allowMissingRows: boolean;
  /**
   * The Mysql's uid and a digest of its restore settings. A new pod resumes an interrupted binary log replay
   * only if the earlier pod had the same value.
   */
  readonly restoreId: string | undefined;
  /** True in a verification, which restores a backup only to test it. */
  readonly verify: boolean;
  readonly volume: string;
  readonly credentials: string;
  readonly trust: string;
  readonly keys: string;
  /**
   * How many seconds to wait for a member that can be cloned. A verification waits as long for the binlog
   * archive to reach the GTID set at which it took checksums of the live data.
   */
  readonly timeout: number;
  /** The address on which `backup fetch` serves its progress. */
  readonly progress: { readonly port: number; readonly host: string | undefined };
}

type Environment = Readonly<Record<string, string | undefined>>;

export const volumeIn = (env: Environment): string => env.VOLUME || '/var/lib/mysql';

/** Parses and validates the environment. Throws Permanent, naming the variable or field to correct. */
export function readSettings(env: Environment): BackupJobSettings {
  const required = (name: string): string => {
    const value = env[name];
    if (!value) throw new Permanent(`${name} is not set (backup --help lists the variables)`);
    return value;
  };
  const number = (name: string, value: number): number => {
    const given = Number(env[name] || value);
    if (Number.isInteger(given) && given >= 0) return given;
    throw new Permanent(`${name} must be a whole number, not "${env[name]}"`);
  };
  const cluster = { namespace: required('CLUSTER_NAMESPACE'), name: required('CLUSTER_NAME') };
  const keep = env.KEEP || undefined;
  // Validate the retention policy now, so that an invalid one fails before the backup is taken.
  if (keep) windowStart(keep, new Date());
  return {
    cluster,
    place: [env.STORE_BUCKET, env.STORE_PREFIX, cluster.namespace, cluster.name].filter(Boolean).join('/'),
    storeField: env.STORE_FIELD || 'spec.backup.store',
    keep,
    donors: (env.DONORS ?? '').split(',').filter(Boolean).map(addressOf),
    backup: env.BACKUP || undefined,
    targetTime: env.TARGET_TIME ? timeOf(env.TARGET_TIME) : undefined,
    beforeGtid: env.BEFORE_GTID ? gtidOf(env.BEFORE_GTID) : undefined,
    skipGtids: gtidSetOf(env.SKIP_GTIDS ?? ''),
    allowMissingRows: env.ALLOW_MISSING_ROWS === 'true',
    restoreId: env.RESTORE_ID || undefined,
    verify: env.ADOPT === 'verify',
    volume: volumeIn(env),
    credentials: env.CREDENTIALS || '/etc/mysql-credentials',
    trust: env.TRUST || '/etc/mysql-trust',
    keys: env.BACKUP_KEYS || '/etc/backup-keys',
    timeout: number('PATIENCE_SECONDS', 600),
    progress: { host: env.PROGRESS_HOST || undefined, port: number('PROGRESS_PORT', PROGRESS_PORT) },
  };
}

export function addressOf(text: string): Address {
  const [, six, host = six, port = SQL_PORT] = /^(?:\[(.+)\]|([^:]+))(?::(\d+))?$/.exec(text.trim()) ?? [];
  if (host) return { host, port: Number(port) };
  throw new Permanent(`DONORS must be a list like db-nodes.shop.svc:3306, not "${text}"`);
}

function timeOf(text: string): number {
  const time = microsOf(text);
  if (time !== undefined) return time;
  throw new Permanent(`spec.restore.targetTime must be a time like 2026-12-17T04:00:00Z, not "${text}"`);
}

/** Validates a single GTID and returns it in lower case, as MySQL prints it. */
function gtidOf(text: string): string {
  const gtid = text.toLowerCase();
  if (isSingleGtid(gtid)) return gtid;
  throw new Permanent(
    `spec.restore.beforeGtid must be one transaction, like 3e11fa47-71ca-11e1-9e33-c80aa9429562:23, not "${text}"`,
  );
}

function gtidSetOf(text: string): GtidSet {
  if (isGtidSet(text)) return parseGtidSet(text);
  throw new Permanent(
    `spec.restore.skipGtids must be a GTID set, like 3e11fa47-71ca-11e1-9e33-c80aa9429562:23:40-42, not "${text}"`,
  );
}

export const settingsHelp = (): string =>
  [
    ['CLUSTER_NAMESPACE', 'namespace of the Mysql that owns the backups (required)'],
    ['CLUSTER_NAME', 'name of that Mysql (required)'],
    ['STORE_PROVIDER', 's3 or azure (s3)'],
    [
      'AZURE_STORAGE_KEY',
      'or AZURE_STORAGE_SAS_TOKEN, and optionally AZURE_STORAGE_ACCOUNT: credentials for azure',
    ],
    ['STORE_BUCKET', 'the bucket (required, except for history)'],
    ['STORE_PREFIX', 'folder in the bucket'],
    ['STORE_ENDPOINT', 'S3 endpoint (Amazon S3)'],
    ['STORE_FORCE_PATH_STYLE', 'false: the bucket is in the host name (true with an endpoint)'],
    ['HTTPS_PROXY', 'with HTTP_PROXY and NO_PROXY: the proxy to the store (as the operator passes it on)'],
    ['AWS_REGION', 'region of the bucket (us-east-1)'],
    [
      'AWS_ACCESS_KEY_ID',
      'with AWS_SECRET_ACCESS_KEY and optionally AWS_SESSION_TOKEN: credentials of the store',
    ],
    ['AWS_ROLE_ARN', 'with AWS_WEB_IDENTITY_TOKEN_FILE: an IAM role to assume instead'],
    ['DONORS', 'check, checksum, history: where the members are, as host:port, separated by commas'],
    ['PATIENCE_SECONDS', 'timeout for finding a donor, and for the archive to reach the checksums (600)'],
    ['KEEP', 'upload: how long backups are kept, as in 30d, 4w or 6m (for ever)'],
    ['BACKUP', 'fetch: backup to restore without binlog replay (the latest recoverable state)'],
    ['TARGET_TIME', 'fetch: restore all commits up to this time, as in 2026-12-17T04:00:00.123456Z'],
    ['BEFORE_GTID', 'fetch: restore all commits before this transaction'],
    ['SKIP_GTIDS', 'fetch: the GTID set of the transactions to leave out'],
    ['ALLOW_MISSING_ROWS', 'fetch: "true" to replay a change whose rows the binary log lacks'],
    [
      'RESTORE_ID',
      'fetch: keeps the download of an earlier run with this value, if its replay was interrupted',
    ],
    ['ADOPT', 'fetch, report: "verify" for backup verification'],
    ['HISTORY_QUERY', 'history: the filters and the limit, as JSON like {"limit":50}'],
    ['UNDO_REQUEST', 'undo: the GTID set to revert and the excluded tables, as JSON'],
    ['UNDO_RESTORE_REASON', 'undo: why the old rows are restored, as a clause for the plan'],
    ['UNDO_VOLUME_BYTES', 'undo-log: the size of VOLUME (unlimited)'],
    [
      'UNDO_RESTORABLE_FROM',
      'undo-log: the time from which another Job could restore, or "never" (any time)',
    ],
    ['PRIMARY', 'undo: host:port of the Service that wakes the Mysql if none of DONORS answers'],
    ['PROGRESS_PORT', `fetch: port on which GET / reports progress (${PROGRESS_PORT})`],
    ['STALL_SECONDS', 'fetch, report: the time without I/O or CPU use after which the command fails (1800)'],
    ['VOLUME', 'the volume that the containers share (/var/lib/mysql)'],
    ['MYSQL_EMPTY_SCRATCH', '"always" or "on-failure": remove the copy from VOLUME at the end (never)'],
    ['RUN', 'compare: the folder shared with the container of the private server (/var/run/mysqld)'],
    ['CREDENTIALS', "folder with the passwords of the members' accounts (/etc/mysql-credentials)"],
    [
      'TRUST',
      "check, checksum, history: folder with the members' certificate; if absent, any is accepted (/etc/mysql-trust)",
    ],
    ['BACKUP_KEYS', 'folder with the keys of encrypted backups (/etc/backup-keys)'],
    ['TERMINATION_LOG', 'path of the termination message (/dev/termination-log)'],
  ]
    .map(([name = '', meaning]) => `  ${name.padEnd(22)} ${meaning}`)
    .join('\n');
