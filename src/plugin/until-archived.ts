/** A restore reads the bucket, and the binary log comes there about a minute late: what it lacks would be missing without a word. */
import type { CronJob } from 'kubernetes-types/batch/v1.d.ts';
import type { Live } from '../api/live.ts';
import { conditionOf, isArchived, type Mysql } from '../api/mysql.ts';
import { backupName } from '../api/names.ts';
import { millisOf } from '../api/timestamp.ts';
import { archiverStatusOn } from '../backup/status/archiver-status.ts';
import type { Kubectl } from './client/kubectl.ts';
import { waitFor } from './wait.ts';

/** Milliseconds after which the log of a moment is in the bucket, unless the archive is in trouble. When nobody writes, nothing else tells that. */
const ARRIVES_WITHIN = 120_000;

/** `at`: the moment that is to be restored; undefined: now. */
export async function untilArchived(kubectl: Kubectl, source: Mysql, at: string | undefined): Promise<void> {
  const { name } = source.metadata;
  const protection = conditionOf(source.status, 'Protected');
  if (protection && protection.status !== 'True')
    console.error(`${name} is not Protected, so the copy may lack its last writes. ${protection.message}`);
  const now = Date.now();
  const moment = at === undefined ? now : millisOf(at);
  const end = moment + ARRIVES_WITHIN;
  // the operator refuses a moment that is far in the future
  const isRecent = now < end && end < now + 2 * ARRIVES_WITHIN;
  // without a member, nobody brings anything
  if (!isRecent || !isArchived(source) || !source.status?.nodes?.length) return;
  console.error(
    `Waiting for up to ${Math.ceil((end - now) / 1_000)} s, until the last writes of ${name} are in the bucket.`,
  );
  const come = await waitFor({
    read: () => kubectl.json<Live<CronJob>>('get', 'cronjob', backupName(name)),
    seconds: (2 * ARRIVES_WITHIN) / 1_000,
    isDone: (cronJob) => {
      const { last = '', at: wholeAt } = archiverStatusOn(cronJob) ?? {};
      const isThere = Math.max(millisOf(last), millisOf(wholeAt)) > moment;
      return isThere || Date.now() >= end ? { isThere, last } : undefined;
    },
  });
  if (!come.isThere)
    console.error(
      `Nothing more has come. The last write in the bucket is of ${come.last || 'the last backup'}.`,
    );
}
