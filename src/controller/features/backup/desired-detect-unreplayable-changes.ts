/**
 * Detects changes since the last backup that a replay of the binary log would not reproduce. Only a new
 * backup captures such a change, so one is due immediately.
 */

import type { Mysql } from '../../../api/mysql.ts';
import type { ArchiverStatus } from '../../../backup/status/archiver-status.ts';
import { unsafeTransactionSince } from '../../../backup/status/unsafe-transaction-since-backup.ts';
import { describeUnsafeTransaction } from '../../../mysql/binlog/unsafe-to-replay.ts';
import { backupOutdatedByDivergence } from '../comparison/desired-backup.ts';
import {
  backupOutdatedBySession,
  backupOutdatedBySetting,
} from '../unlogged/desired-detect-outdated-backup.ts';
import { replaySettingsChanged } from './desired-backup-on-replay-settings-change.ts';
import type { LastSuccessfulBackup } from './desired-next-backup-deadline.ts';

export interface UnreplayableChange {
  /**
   * A key for the cause. The new Job's name is derived from this key and the last backup's name, so the key
   * must be stable across reconciles.
   */
  readonly what: string;
  /** One sentence for the condition Protected. */
  readonly message: string;
}

/**
 * A check for one kind of change that makes the last backup outdated. It must return undefined for a backup
 * that started after the change, or backups would repeat forever. `archiverStatus` is undefined without
 * binlog archiving.
 */
type Cause = (
  mysql: Mysql,
  good: NonNullable<LastSuccessfulBackup>,
  archiverStatus: ArchiverStatus | undefined,
) => UnreplayableChange | undefined;

const unsafeTransaction: Cause = (_, good, archiverStatus) => {
  const unsafe = archiverStatus && unsafeTransactionSince(good, archiverStatus);
  return (
    unsafe && {
      what: 'unsafe',
      message: `The binary log alone may not reproduce a change: transaction ${describeUnsafeTransaction(unsafe)}.`,
    }
  );
};

const CAUSES: readonly Cause[] = [
  backupOutdatedBySetting,
  backupOutdatedBySession,
  unsafeTransaction,
  replaySettingsChanged,
  backupOutdatedByDivergence,
];

export const unreplayableChangeSinceBackup: Cause = (...known) =>
  CAUSES.flatMap((cause) => cause(...known) ?? [])[0];
