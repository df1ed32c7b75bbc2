/** Tracks which binary logs are archived, so that purging can wait for the archiver. */

/**
 * The state that the `archive` and `storage` tasks share. Each value is the sequence number of a binary log.
 * Zero means none or unknown, which is how a new agent starts.
 */
export class ArchiveProgress {
  /** The number of the active binary log at the last measurement. */
  newest = 0;
  /** All binary logs with a number below this one are archived. */
  archivedBefore = 0;
  /**
   * The binary logs with a number below this one should be archived now, because they must soon be purged.
   */
  wantedBefore = 0;
}
