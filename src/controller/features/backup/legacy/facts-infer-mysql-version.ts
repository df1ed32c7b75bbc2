/**
 * Finds the MySQL version of a backup whose record has none.
 *
 * Legacy (data of 78f6dde): Backup Jobs of that release reported no MySQL version, so it is taken from the
 * archiver's status, or from the oldest member during a change of series.
 */
import type { ArchiverStatus } from '../../../../backup/status/archiver-status.ts';
import { seriesOf } from '../../../../mysql/upgrade-paths.ts';
import type { Observed } from '../../../observe/observed.ts';
import { type Backup, versionsIn } from '../facts-restorable.ts';

export function withVersion(
  good: Backup,
  observed: Observed,
  archiverStatus: ArchiverStatus | undefined,
): Backup {
  if (good.version) return good;
  if (archiverStatus?.recovery?.backup === good.name)
    return { ...good, version: archiverStatus.recovery.server };
  const [oldest, ...others] = versionsIn(observed);
  const isChanging = oldest && others.some((version) => seriesOf(version) !== seriesOf(oldest));
  return isChanging ? { ...good, version: oldest } : good;
}
