/**
 * The result of a backup, verification or restore Job, which Kubernetes keeps as the container's termination
 * message. The reconciler reads it from the pod, and so never needs to access the bucket.
 */
import type { RestoreTiming } from './estimate-restore-time.ts';
import type { Difference, RowsEqualResult } from './row-comparison-result.ts';

export interface BackupDone {
  readonly name: string;
  /** The backup's timestamp. The backup contains no later transaction. */
  readonly time: string;
  readonly bytes: number;
  readonly seconds: number;
  /**
   * The MySQL version of the server that was backed up.
   *
   * Legacy (pods of 78f6dde): Backup Jobs of that release report neither `version` nor `dataBytes`, so both
   * are optional.
   */
  readonly version?: string;
  readonly dataBytes?: number;
  /**
   * The backup's GTID set. Absent if it is too long for a termination message.
   *
   * Legacy (pods of 3b61ee4): Backup Jobs of that release report no GTID set, so timestamps decide whether
   * the backup contains an unsafe transaction.
   */
  readonly gtidExecuted?: string;
  /**
   * The digest of the settings with which the log after this backup is replayed.
   *
   * Legacy (pods of 3b61ee4): Backup Jobs of that release report no digest of the replay settings, so the
   * field is optional.
   */
  readonly settings?: string;
  /**
   * The number of non-InnoDB tables whose rows the backup lacks. The message's `warning` names the first of
   * them.
   */
  readonly tablesLeftOut?: number;
}

export interface Verified {
  readonly name: string;
  readonly time: string;
  /**
   * Set if the restored rows equal the live data. With spec.backup.compareRows, either this or `notCompared`
   * is set.
   */
  readonly equal?: RowsEqualResult;
  /** The reason why the rows could not be compared. */
  readonly notCompared?: string;
  /** How long the parts of the restore took. */
  readonly timing?: RestoreTiming;
}

export type FailureReason = 'StoreRefused' | 'BackupFailed' | 'VerifyFailed' | 'RestoreFailed';

export type TerminationMessage =
  /**
   * A successful backup. `first` is the time of the oldest retained backup. `warning` reports, for example,
   * old backups that could not be deleted.
   */
  | { readonly backup: BackupDone; readonly first: string; readonly warning?: string }
  | { readonly verified: Verified }
  /**
   * A successful restore. The message tells the user what was restored, because a restore may end before the
   * requested time.
   */
  | { readonly restored: { readonly message: string } }
  | {
      readonly failed: {
        readonly reason: FailureReason;
        readonly message: string;
        readonly difference?: Difference;
      };
    };

/**
 * Parses a Job's JSON termination message. Returns undefined for any other text, such as the plain error of a
 * script or of the container runtime.
 */
export function parseTerminationMessage(text: string): TerminationMessage | undefined {
  try {
    const outcome: unknown = JSON.parse(text);
    const isOurs =
      typeof outcome === 'object' &&
      outcome !== null &&
      ['backup', 'verified', 'restored', 'failed'].some(
        (key) => typeof outcome[key as keyof object] === 'object',
      );
    return isOurs ? (outcome as TerminationMessage) : undefined;
  } catch {
    return undefined;
  }
}
