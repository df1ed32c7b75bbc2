/** What each command of the program works with. */
import type { Store } from '../store/store.ts';
import type { BackupJobSettings } from './settings.ts';

export interface Job {
  readonly settings: BackupJobSettings;
  readonly store: Store;
  readonly clock: () => Date;
  /** One line in the log of the pod. */
  readonly say: (text: string) => void;
  /** Ends the work at once. */
  readonly signal: AbortSignal;
}

/** What the containers of a Job's pod share, as paths in the volume. */
export const SHARED = {
  /** The data directory: of clone.sh in a backup, for adopt.sh otherwise. */
  copy: 'copy',
  donors: 'job/donors',
  facts: 'job/facts',
  /** What the check before a backup has read of the primary's settings. */
  recorded: 'job/settings.json',
  /** Those of the backup that is restored, for its replay. */
  settings: 'job/settings',
  /** Of the live data, for a verification that compares. */
  checksums: 'job/checksums.json',
  promised: 'job/promised',
  /** Exists if the replay is to pass over changes of rows that are missing. */
  missingRows: 'job/missing-rows',
  outcome: 'job/outcome',
  /** Takes the place of `outcome` when the replay empties more than MEMORY tables. */
  emptied: 'job/emptied',
  /** When spec.restore.targetTime was first asked for. */
  asked: 'job/asked',
  /** The log that adopt.sh replays. */
  log: 'job/log',
  /** adopt.sh lists the tables with full-text indexes, and gets the statements and the server's options for their rebuild. */
  fullTextTables: 'job/fts.tables',
  fullTextRebuild: 'job/fts.sql',
  fullTextSettings: 'job/fts.cnf',
  /** How many runs have begun that rebuild. */
  fullTextAttempts: 'job/fts.attempts',
  /** adopt.sh leaves this file in the data directory that it has put in place. The second name is that of earlier releases. */
  restored: ['data/restore-done', 'data/restored'],
} as const;
