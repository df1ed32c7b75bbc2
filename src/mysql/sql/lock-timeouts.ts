/**
 * How long our statements wait for a lock. MySQL's default is a year, and applications queue behind a
 * statement that waits for an exclusive lock. So the preamble sets a short timeout, and callers try again.
 */

/** The timeout of all our sessions, for metadata locks and row locks. MySQL allows no shorter one. */
export const LOCK_TIMEOUT_SECONDS = 1;

const UNLIMITED_SECONDS = 31_536_000;

/** All work that waits longer for a metadata lock, in seconds. test/repo/sql-layer.test.ts allows no other. */
const LONGER_TIMEOUTS = {
  /**
   * Making a primary read-only. Writers wait behind this, but they are about to be refused. A statement in
   * its way is ended after one second, and needs time to roll back.
   */
  fencePrimary: 2,
  /** Locking all tables for a snapshot, which a busy server must get too. locks/deadline.ts ends it sooner. */
  lockTables: 2,
  /** Bootstrapping or joining a group. No Service leads to the member yet, and a failure delays its return. */
  startMember: 5,
  /** Reading tables for a comparison or a copy. A waiting read blocks nobody, and a failure wastes the scan. */
  readTables: 60,
  /** Reading tables for an export. It blocks nobody either, and its user can interrupt it. */
  exportTables: UNLIMITED_SECONDS,
  /** Leaving a group, or replacing the data by a clone. The member no longer serves, and must not stop halfway. */
  stopMember: UNLIMITED_SECONDS,
  /**
   * Turning super_read_only on for a member that must take no writes. Readers do not wait behind this, and a
   * failure would leave the member open to root. scripts/lib/accounts.sh waits for the same reason.
   */
  restoreReadOnly: UNLIMITED_SECONDS,
} as const;

/** An assignment for a SET statement, which gives the session the timeout for this work. */
export const lockTimeoutFor = (work: keyof typeof LONGER_TIMEOUTS): string =>
  `lock_wait_timeout = ${LONGER_TIMEOUTS[work]}`;

/** An assignment for a SET statement, which gives the session the short timeout. */
export const SHORT_LOCK_TIMEOUT = `lock_wait_timeout = ${LOCK_TIMEOUT_SECONDS}`;
