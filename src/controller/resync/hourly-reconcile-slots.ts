/**
 * Gives every Mysql one event an hour, even if it seems converged. A hash of its UID assigns each Mysql to
 * one of the hour's resync runs, which spreads the load and needs no stored state. If a run is missed, its
 * Mysqls wait another hour.
 */

const MINUTES_PER_HOUR = 60;

/**
 * True if the resync run that begins now is the one in each hour that reconciles this Mysql even if it seems
 * converged. `periodMinutes` is the interval of the CronJob's schedule.
 */
export function isHourlyReconcileSlot(uid: string, now: Date, periodMinutes: number): boolean {
  const shares = Math.max(1, Math.floor(MINUTES_PER_HOUR / periodMinutes));
  const share = Math.min(shares - 1, Math.floor(now.getUTCMinutes() / periodMinutes));
  return hash(uid) % shares === share;
}

/** Returns the FNV-1a hash, which spreads UIDs evenly enough and is the same in every process. */
function hash(text: string): number {
  let value = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) {
    value = Math.imul(value ^ text.charCodeAt(at), 0x01000193) >>> 0;
  }
  return value;
}
