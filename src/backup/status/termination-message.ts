/**
 * How a run of a backup Job ended: its termination message, which Kubernetes keeps as the termination message of the container. The function reads them from
 * the pod, so it never needs to ask the bucket.
 */
import type { Difference, Equal } from './comparison.ts';

export interface BackupDone {
  readonly name: string;
  /** It holds nothing later than this. */
  readonly time: string;
  readonly bytes: number;
  readonly seconds: number;
  /** Of the server. Jobs of earlier releases report neither this nor `dataBytes`. */
  readonly version?: string;
  readonly dataBytes?: number;
  /** GTID set. Absent from Jobs of earlier releases, and when it is too long for a termination message. */
  readonly gtidExecuted?: string;
  /** Digest of the settings with which its log is replayed. Absent from Jobs of earlier releases. */
  readonly settings?: string;
  /** How many tables it has without their rows. The warning names the first. */
  readonly tablesLeftOut?: number;
}

export interface Verified {
  readonly name: string;
  readonly time: string;
  /** With spec.backup.compareRows, one of these two. */
  readonly equal?: Equal;
  /** Why. */
  readonly notCompared?: string;
}

export type FailureReason = 'StoreRefused' | 'BackupFailed' | 'VerifyFailed' | 'RestoreFailed';

export type TerminationMessage =
  /** `first`: the time of the oldest backup that is kept. `warning`: for example old backups that could not be deleted. */
  | { readonly backup: BackupDone; readonly first: string; readonly warning?: string }
  | { readonly verified: Verified }
  /** Which data are there now, for a person: a restore may end earlier than was asked for. */
  | { readonly restored: { readonly message: string } }
  | {
      readonly failed: {
        readonly reason: FailureReason;
        readonly message: string;
        readonly difference?: Difference;
      };
    };

/** Undefined for anything else: a script ends with plain words, and the container runtime may add some of its own. */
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
