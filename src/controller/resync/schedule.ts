/**
 * Once an hour, every Mysql gets an event, even if it seems converged. Nothing has to be stored for that: each run of the hour has its share of
 * the Mysqls, and the uid says to which share a Mysql belongs. So the load is even. When a run is missed, its share waits one hour more.
 */
const HOUR = 60;

/** Whether a Mysql has its turn in the run that begins now. `period`: minutes between runs, as in the CronJob's schedule. */
export function hasTurn(uid: string, now: Date, period: number): boolean {
  const shares = Math.max(1, Math.floor(HOUR / period));
  const share = Math.min(shares - 1, Math.floor(now.getUTCMinutes() / period));
  return hash(uid) % shares === share;
}

/** FNV-1a: spreads the uids evenly enough, and gives the same in every process. */
function hash(text: string): number {
  let value = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) {
    value = Math.imul(value ^ text.charCodeAt(at), 0x01000193) >>> 0;
  }
  return value;
}
