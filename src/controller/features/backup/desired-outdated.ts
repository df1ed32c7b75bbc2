/** What has happened since the last backup that a replay of the binary log would not reproduce. Only another backup helps, so one is due at once. */

import type { Mysql } from '../../../api/mysql.ts';
import type { ArchiverStatus } from '../../../backup/status/archiver-status.ts';
import { unsafeSince } from '../../../backup/status/unsafe.ts';
import { whatItDid } from '../../../mysql/binlog/unsafe.ts';
import { unloggedSession, unsafeSetting } from '../unlogged/desired.ts';
import type { Good } from './desired-due.ts';
import { settingsChanged } from './desired-settings-changed.ts';

export interface Outdated {
  /** Names the Job, together with the backup. It must stay the same from one reconcile to the next. */
  readonly what: string;
  /** One sentence for the condition Protected. */
  readonly message: string;
}

/** `archiverStatus`: undefined without the archive. Must return undefined for a backup that was started after the change, or backups never end. */
type Cause = (
  mysql: Mysql,
  good: NonNullable<Good>,
  archiverStatus: ArchiverStatus | undefined,
) => Outdated | undefined;

const unsafeTransaction: Cause = (_, good, archiverStatus) => {
  const unsafe = archiverStatus && unsafeSince(good, archiverStatus);
  return (
    unsafe && {
      what: 'unsafe',
      message: `The binary log alone may not reproduce a change: transaction ${whatItDid(unsafe)}.`,
    }
  );
};

const CAUSES: readonly Cause[] = [unsafeSetting, unloggedSession, unsafeTransaction, settingsChanged];

export const outdatedBy: Cause = (...known) => CAUSES.flatMap((cause) => cause(...known) ?? [])[0];
