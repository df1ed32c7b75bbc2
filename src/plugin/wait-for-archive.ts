/**
 * Makes `kubectl mysql restore` and `undo` wait for the binary log archive. Transactions reach the bucket
 * about a minute after their commit, and a restore that started sooner would silently lack them.
 */
import type { CronJob } from 'kubernetes-types/batch/v1.d.ts';
import type { Live } from '../api/kubernetes-object.ts';
import { conditionOf, isArchived, type Mysql } from '../api/mysql.ts';
import { backupName } from '../api/object-names-labels-and-ports.ts';
import { millisOf } from '../api/timestamp.ts';
import { archiverStatusOn } from '../backup/status/archiver-status.ts';
import { contains, parseGtidSet } from '../mysql/gtid.ts';
import { CommandError, type Kubectl } from './client/kubectl.ts';
import { waitFor } from './client/poll-until-done.ts';

/**
 * The longest time that a healthy archiver takes to upload a transaction. The wait ends after this time,
 * because an idle database gives no other indication that the archive is complete.
 */
const MAX_ARCHIVE_DELAY_MS = 120_000;

/**
 * Waits until the binary log archive of `source` reaches the restore's target time `at`, which defaults to
 * now.
 */
export async function waitForArchive(kubectl: Kubectl, source: Mysql, at: string | undefined): Promise<void> {
  const { name } = source.metadata;
  const protection = conditionOf(source.status, 'Protected');
  if (protection && protection.status !== 'True')
    console.error(`${name} is not Protected, so the copy may lack its last writes. ${protection.message}`);
  const now = Date.now();
  const moment = at === undefined ? now : millisOf(at);
  const end = moment + MAX_ARCHIVE_DELAY_MS;
  // Do not wait for a target time far in the future, which the operator refuses anyway.
  const isRecent = now < end && end < now + 2 * MAX_ARCHIVE_DELAY_MS;
  // Nothing is archived while no member is online, so waiting would not help then.
  if (!isRecent || !isArchived(source) || !source.status?.nodes?.length) return;
  console.error(
    `Waiting for up to ${Math.ceil((end - now) / 1_000)} s, until the last writes of ${name} are in the bucket.`,
  );
  const archived = await waitFor({
    read: () => kubectl.json<Live<CronJob>>('get', 'cronjob', backupName(name)),
    seconds: (2 * MAX_ARCHIVE_DELAY_MS) / 1_000,
    isDone: (cronJob) => {
      const { last = '', at: wholeAt } = archiverStatusOn(cronJob) ?? {};
      const isThere = Math.max(millisOf(last), millisOf(wholeAt)) > moment;
      return isThere || Date.now() >= end ? { isThere, last } : undefined;
    },
  });
  if (!archived.isThere)
    console.error(
      `No newer writes were archived. The last write in the bucket is from ${archived.last || 'the last backup'}.`,
    );
}

/**
 * Waits until the transaction or the set `gtid` is archived, because a restore or an undo fails unless it
 * finds that in the bucket. Throws CommandError if it does not arrive. If nothing is being archived, this
 * returns at once, and leaves the check to the Job.
 */
export async function waitForTransaction(
  kubectl: Kubectl,
  source: Mysql,
  gtid: string,
  work: 'restore' | 'undo' = 'restore',
  signal?: AbortSignal,
): Promise<void> {
  if (!isArchived(source) || !source.status?.nodes?.length) return;
  const { name } = source.metadata;
  const end = Date.now() + MAX_ARCHIVE_DELAY_MS;
  await waitFor({
    read: () => kubectl.json<Live<CronJob>>('get', 'cronjob', backupName(name)),
    seconds: (2 * MAX_ARCHIVE_DELAY_MS) / 1_000,
    ...(signal && { signal }),
    progress: () => `Waiting for up to ${MAX_ARCHIVE_DELAY_MS / 1_000} s, until ${gtid} is in the bucket.`,
    isDone: (cronJob) => {
      const { gtids = '', failed } = archiverStatusOn(cronJob) ?? {};
      if (contains(parseGtidSet(gtids), parseGtidSet(gtid))) return true;
      if (Date.now() < end) return undefined;
      const advice = failed
        ? `Archiving fails: ${failed.message}`
        : `Check the GTID, and whether the archive is behind: ${kubectl.typed(`kubectl mysql backups ${name}`)}`;
      throw new CommandError(`${gtid} has not reached the bucket, so no ${work} was started. ${advice}`);
    },
  });
}
