/** What the tasks `archive` and `storage` tell each other, in numbers of binary logs. 0: none, or not known, which is how a new agent begins. */
export class ArchiveProgress {
  /** The open log, as last measured. */
  newest = 0;
  /** The logs with lower numbers are archived. */
  archivedBefore = 0;
  /** The logs with lower numbers should be archived now, as they will soon have to go. */
  wantedBefore = 0;
}
