/** Tells the rules that stop the members what the archiver has found when it checked the bucket. */
import { checkOf, hasLostObjects } from '../../../backup/status/bucket-findings.ts';
import type { Archive } from './facts-binlog-archive.ts';
import type { Protection } from './facts-protected-condition.ts';

interface Known {
  readonly protection: Protection;
  readonly archive: Archive | undefined;
}

/** True if the bucket has lost a part of the last backup, or of the binary log after it. */
export const isBucketDamaged = ({ protection, archive }: Known): boolean =>
  hasLostObjects(protection.status?.lastSuccessfulBackup, archive?.archiverStatus);

/** True if there is a backup, and the bucket has not been checked for it since the shutdown began. */
export function isBucketUnchecked({ protection, archive }: Known, since: string): boolean {
  const good = protection.status?.lastSuccessfulBackup;
  return good !== undefined && checkOf(good, archive?.archiverStatus)?.shutdown !== since;
}
