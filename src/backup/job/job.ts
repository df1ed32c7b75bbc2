/** The context that every `backup` command receives, and the files that a Job's containers share. */
import type { Store } from '../store/store.ts';
import type { BackupJobSettings } from './settings.ts';

export interface Job {
  readonly settings: BackupJobSettings;
  readonly store: Store;
  readonly clock: () => Date;
  /** Writes one line to the pod's log. */
  readonly say: (text: string) => void;
  /** Aborts the command. */
  readonly signal: AbortSignal;
}

/** The files and folders that the containers of a Job's pod share, relative to the volume. */
export const SHARED = {
  /** The data directory. In a backup, clone.sh writes it; in other Jobs, it is the input of adopt.sh. */
  copy: 'copy',
  donors: 'job/donors',
  facts: 'job/facts',
  /** The primary's replay settings, which `backup check` writes for the manifest. */
  recorded: 'job/settings.json',
  /** The folder with the replay settings of the backup that is being restored. */
  settings: 'job/settings',
  /** The checksums of the live data, in a verification with spec.backup.compareRows. */
  checksums: 'job/checksums.json',
  promised: 'job/promised',
  /** A marker file that makes the replay skip changes to missing rows. */
  missingRows: 'job/missing-rows',
  outcome: 'job/outcome',
  /**
   * The termination message that replaces `outcome` if the replay had to empty tables other than MEMORY
   * tables.
   */
  emptied: 'job/emptied',
  /** Records when the restore to spec.restore.targetTime was first attempted. */
  asked: 'job/asked',
  /** The folder with the binary logs that adopt.sh replays. */
  log: 'job/log',
  /**
   * The list of tables with full-text indexes, which adopt.sh writes. The next two files give adopt.sh the
   * statements and server options for the rebuild.
   */
  fullTextTables: 'job/fts.tables',
  fullTextRebuild: 'job/fts.sql',
  fullTextSettings: 'job/fts.cnf',
  /** Counts the runs that have started the rebuild of the full-text indexes. */
  fullTextAttempts: 'job/fts.attempts',
  /**
   * The marker file that adopt.sh leaves in a completely restored data directory.
   *
   * Legacy (data of 78f6dde): That release named the marker of a finished restore `data/restored`, so `backup
   * fetch` accepts both names.
   */
  restored: ['data/restore-done', 'data/restored'],
} as const;
