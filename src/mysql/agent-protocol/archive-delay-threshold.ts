/** Defines when binlog archiving counts as late. */

/** The primary's agent publishes `late` once a write has been unarchived for this many milliseconds. */
export const ARCHIVE_LATE_MS = 180_000;
