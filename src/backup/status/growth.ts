/** When the binary log since the last backup calls for a new one. The archiver and the reconciler must agree on it. */
import { type Mysql, specSize } from '../../api/mysql.ts';
import { durationOf, millisOf } from '../../api/timestamp.ts';
import { quantity } from '../../kubernetes/quantity.ts';
import type { Recovery } from './archiver-status.ts';

const MIN_INTERVAL = '1h';
/** A restore puts the data and the log on one volume. The next backup should be done before they fill it. */
const NEARLY_FULL = 0.8;
/** Part of the volume. With less log than this, a backup would not make room. */
const NOTABLE = 0.05;

/** Part of a volume that its file system offers, and bytes for the redo log and the other files that no backup holds. */
const USABLE = 0.9;
const SERVER_FILES = 160 * 2 ** 20;

/** Bytes for data and log in a restore with this Mysql's own manifest. */
export const restoreVolume = (mysql: Mysql): number =>
  Math.max(0, (quantity(specSize(mysql)) ?? 0) * USABLE - SERVER_FILES);

/** From when a backup is due, in milliseconds since 1970. Undefined: the log gives no cause. */
export function outgrownFrom(mysql: Mysql, recovery: Recovery | undefined): number | undefined {
  const { enabled = true, minInterval = MIN_INTERVAL } = mysql.spec.backup?.onLogGrowth ?? {};
  const { lastSuccessfulBackup: good, lastFailedBackup: bad } = mysql.status?.backup ?? {};
  if (!enabled || !recovery || recovery.backup !== good?.name) return undefined;
  const { dataBytes, logBytes } = recovery;
  const volume = restoreVolume(mysql);
  const room = Math.max(volume * NEARLY_FULL - dataBytes, volume * NOTABLE);
  if (logBytes <= Math.min(dataBytes, room)) return undefined;
  return Math.max(millisOf(good.time), millisOf(bad?.time)) + durationOf(minInterval);
}
