/** Formats the estimated duration of a restore for `kubectl mysql status`, `backups` and `check`. */
import type { RestoreEstimate } from '../backup/status/reported-restore-estimate.ts';

function roughly(seconds: number): string {
  const minutes = Math.max(1, Math.round(seconds / 60));
  return minutes < 100 ? `${minutes} min` : `${Number((minutes / 60).toFixed(1))} h`;
}

/** Returns a phrase such as "about 12 min, at the rates of the last verification". */
export const describeRestoreEstimate = ({ seconds, basis }: RestoreEstimate): string =>
  `about ${roughly(seconds)}, at ${basis === 'Verification' ? 'the rates of the last verification' : 'assumed rates'}`;
