/** The context that every `backup` command receives, and the files that a Job's containers share. */
import type { Store } from '../store/store.ts';
import type { BackupJobSettings } from './settings.ts';

export interface BackupJobContext {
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
  /**
   * The copied data directory. In a backup, clone.sh writes it. In other Jobs, adopt.sh verifies it or turns
   * it into a member's data directory.
   */
  copy: 'copy',
  donors: 'job/donors',
  facts: 'job/facts',
  /**
   * The file with the primary's settings that a binlog replay needs. `backup check` writes it, and `backup
   * upload` copies it into the backup's manifest.
   */
  recorded: 'job/settings.json',
  /**
   * The folder with the server settings that the backup recorded, under which the restore replays the binary
   * log.
   */
  settings: 'job/settings',
  /** The checksums of the live data, in a verification with spec.backup.compareRows. */
  checksums: 'job/checksums.json',
  promised: 'job/promised',
  /** A marker file that makes the replay skip changes to missing rows. */
  missingRows: 'job/missing-rows',
  outcome: 'job/outcome',
  /**
   * The file with an alternative termination message, which adds a warning. It is reported instead of
   * `outcome` if the binlog replay had to empty non-InnoDB tables (other than MEMORY tables).
   */
  emptied: 'job/emptied',
  /** What a verification has downloaded and how long that took, and how long adopt.sh then took. */
  fetchTiming: 'job/fetch-timing.json',
  adoptSeconds: 'job/adopt-seconds',
  /** Records when the restore to spec.restore.targetTime was first attempted. */
  asked: 'job/asked',
  /** The folder with the binary logs that adopt.sh replays. */
  log: 'job/log',
  /**
   * The folder with the rewritten transactions (src/backup/restore/write-rewritten.ts), and with the
   * following files. `backup fetch` empties it.
   */
  replay: 'job/replay',
  /**
   * The record of the request for which the download is complete, if its replay may be resumed, and the
   * folder with the relay logs from which it then goes on (src/backup/restore/resume-replay.ts).
   */
  request: 'job/replay/request',
  pending: 'job/replay/pending',
  /** The GTID set that the replay leaves out, and the tables of those transactions as JSON. */
  skipped: 'job/replay/skipped',
  skippedTables: 'job/replay/skipped.json',
  /** The GTID of the transaction that replay.sh could not apply, and its message about that. */
  stoppedAt: 'job/replay/stopped-at',
  stopCause: 'job/replay/stop-cause',
  /** The GTIDs of the transactions whose rewritten form did not fit on the volume, one to a line. */
  notRewritten: 'job/replay/not-rewritten',
  /** The foreign keys that change their children, as replay.sh has found them. */
  cascades: 'job/replay/cascades',
  /** The server's log of a replay with `missingRows`, and a marker file if that log is incomplete. */
  warnings: 'job/replay/warnings',
  warningsCut: 'job/replay/warnings-cut',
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
