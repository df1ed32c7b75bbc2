/**
 * Makes a backup due when the binary log has not reproduced the primary's rows: once when that is found, and
 * once after the repair. A cause that repeats starts none, so that backups cannot follow each other for ever.
 */
import type { Mysql, MysqlStatus } from '../../../api/mysql.ts';
import { millisOf } from '../../../api/timestamp.ts';
import { type LastSuccessfulBackup, startedAt } from '../backup/desired-next-backup-deadline.ts';

type Divergence = NonNullable<NonNullable<MysqlStatus['rowComparison']>['divergences']>[number];

/** Returns one sentence on the times that a divergence keeps from being restored exactly. */
export function describeInexactTimes({ since, exactFrom, causes }: Divergence): string {
  const times = [since && `after ${since}`, exactFrom && `before ${exactFrom}`].filter(Boolean).join(' and ');
  return `A restore to ${times ? `a time ${times}` : 'any time'} may fail or have other rows, because the binary log did not reproduce the primary's rows on a secondary (${causes.join(', ')}).`;
}

export function backupOutdatedByDivergence({ status }: Mysql, good: NonNullable<LastSuccessfulBackup>) {
  const last = status?.rowComparison?.divergences?.at(-1);
  if (!last || last.repeats || last.exactFrom) return undefined;
  const isOutdated = (startedAt(good) ?? millisOf(good.time)) < millisOf(last.repairedAt ?? last.foundAt);
  return isOutdated ? { what: 'divergence', message: describeInexactTimes(last) } : undefined;
}
