/**
 * What the archive function tells about a cluster, as the annotation `mysql.example.com/archived` on its CronJob `<name>-backup`. The reconcile
 * function reads that object in each run anyway, and a change of it wakes nobody.
 */
import type { CronJob } from 'kubernetes-types/batch/v1.d.ts';
import type { Live } from '../../api/live.ts';
import { ANNOTATION } from '../../api/names.ts';
import { millisOf } from '../../api/timestamp.ts';
import type { Unsafe } from '../../mysql/binlog/unsafe.ts';
import { isGtidSet } from '../../mysql/gtid.ts';

/** What a restore to the latest point would fetch, uncompressed. */
export interface Recovery {
  readonly backup: string;
  /** Version of the server that wrote it. */
  readonly server: string;
  readonly dataBytes: number;
  readonly logBytes: number;
}

export interface ArchiverStatus {
  /** The UUID that marks the timeline (src/mysql/group/timeline.ts). This and the next four are empty until a run has succeeded. */
  readonly history: string;
  /** The archive has no gap since this moment: a backup of then or later reaches every later moment. */
  readonly since: string;
  /** The last commit that is in the bucket, by the clock of the primary. */
  readonly last: string;
  /** GTID set: all that is archived, or older than `since`. */
  readonly gtids: string;
  /** When a run last brought everything that there was. */
  readonly at: string;
  /** Absent until the status names a backup. */
  readonly recovery?: Recovery;
  /** In place of `recovery`: the backup that the status names, when it is gone from the bucket or damaged. */
  readonly missingBackup?: string;
  /** The last archived transaction that is unsafe to replay. It stays when a backup has it. */
  readonly unsafe?: Unsafe & { readonly foundAt: string };
  /** Absent: the last run did not fail. */
  readonly failed?: {
    readonly reason: 'StoreRefused' | 'ArchiveFailed';
    readonly message: string;
    /** When this began. */
    readonly at: string;
  };
}

export const formatArchiverStatus = (archiverStatus: ArchiverStatus): string =>
  JSON.stringify(archiverStatus);

/** Undefined before the archive function has seen this cluster, and when somebody has edited the annotation. */
export const archiverStatusOn = (cronJob: Live<CronJob> | undefined): ArchiverStatus | undefined =>
  parseArchiverStatus(cronJob?.metadata.annotations?.[ANNOTATION.archived]);

/** Undefined when there is none, and for text that is not ours. Never throws. */
export function parseArchiverStatus(text: string | undefined): ArchiverStatus | undefined {
  try {
    const found: unknown = JSON.parse(text ?? '');
    return isArchiverStatus(found) ? found : undefined;
  } catch {
    return undefined;
  }
}

function isArchiverStatus(found: unknown): found is ArchiverStatus {
  if (!hasTexts(found, ['history', 'since', 'last', 'gtids', 'at'])) return false;
  const { since, last, gtids, at, failed, recovery, unsafe } = found;
  if (unsafe !== undefined && !isUnsafe(unsafe)) return false;
  if (recovery !== undefined && !isRecovery(recovery)) return false;
  if (failed !== undefined && !hasTexts(failed, ['reason', 'message', 'at'])) return false;
  const times = [since, last, at, failed?.at].filter(Boolean);
  return isGtidSet(gtids) && times.every((time) => millisOf(time) > 0);
}

const isRecovery = (found: unknown): boolean =>
  hasTexts(found, ['backup', 'server']) && [found.dataBytes, found.logBytes].every(Number.isFinite);

const isUnsafe = (found: unknown): boolean =>
  hasTexts(found, ['kind', 'gtid', 'committedAt', 'foundAt']) && isGtidSet(found.gtid);

const hasTexts = <Field extends string>(
  value: unknown,
  fields: readonly Field[],
): value is Readonly<Record<Field, string>> & Readonly<Record<string, unknown>> =>
  typeof value === 'object' &&
  value !== null &&
  fields.every((field) => typeof value[field as keyof object] === 'string');
