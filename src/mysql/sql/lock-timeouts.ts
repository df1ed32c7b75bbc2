/**
 * Defines how long the operator's statements wait for a lock. MySQL's default is a year, and applications
 * queue behind a statement that waits for an exclusive lock. So each session starts with a short timeout, and
 * callers retry.
 */

/** The timeout of all our sessions, for metadata locks and row locks. MySQL allows no shorter one. */
export const LOCK_TIMEOUT_SECONDS = 1;

const UNLIMITED_SECONDS = 31_536_000;

/**
 * The metadata lock timeouts, in seconds, of the operations that wait longer than the default.
 * test/repo/sql-layer.test.ts ensures that no other file sets such a timeout.
 */
const LONGER_TIMEOUTS = {
  /**
   * The timeout for making a primary read-only. Writers wait meanwhile, but they are about to be refused
   * anyway. A blocking statement is killed after one second, and needs time to roll back.
   */
  fencePrimary: 2,
  /**
   * The timeout for each table when all are locked for a snapshot. It is above the default so that locking
   * succeeds on a busy server too. `lockWithDeadline` normally ends the whole statement slightly earlier.
   */
  lockTables: 2,
  /**
   * The lock timeout for a bootstrap or join. A longer wait blocks no clients, because no Service routes to
   * the member yet, whereas a failure would keep the member out of the group for longer.
   */
  startMember: 5,
  /**
   * The timeout for reading tables in a comparison or a copy. A waiting read blocks no other session, and a
   * failure wastes the scan.
   */
  readTables: 60,
  /** An export waits without limit, because it blocks no other session and its user can interrupt it. */
  exportTables: UNLIMITED_SECONDS,
  /** An import waits without limit to restore a counter, as the statements of its dump do. */
  importTables: UNLIMITED_SECONDS,
  /**
   * Leaving a group and cloning wait without limit. The member no longer serves, and must not stop halfway.
   */
  stopMember: UNLIMITED_SECONDS,
  /**
   * Turning super_read_only on for a member that must take no writes waits without limit. Readers are not
   * blocked, and a failure would leave the member writable for root. scripts/lib/accounts.sh waits for the
   * same reason.
   */
  restoreReadOnly: UNLIMITED_SECONDS,
} as const;

/** An assignment for a SET statement, which gives the session the timeout for this work. */
export const lockTimeoutFor = (work: keyof typeof LONGER_TIMEOUTS): string =>
  `lock_wait_timeout = ${LONGER_TIMEOUTS[work]}`;

/** An assignment for a SET statement, which gives the session the short timeout. */
export const SHORT_LOCK_TIMEOUT = `lock_wait_timeout = ${LOCK_TIMEOUT_SECONDS}`;
