/** Milliseconds that a write has waited for the archive when the primary's agent publishes `late`. */
export const ARCHIVE_LATE = 180_000;
