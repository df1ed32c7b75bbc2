/** Defines the conditions that block writes on a running server. */

/**
 * The reasons why a write would not commit on a running server. The agent is the best source for them,
 * because it sees the volume and how long a condition lasts.
 */

export const BLOCKERS = [
  'DiskFull',
  'DiskError',
  'PrimaryReadOnly',
  'OfflineMode',
  'GlobalReadLock',
  'TooManyConnections',
  'CommitsStalled',
] as const;
export type Blocker = (typeof BLOCKERS)[number];

export const parseBlocker = (word: unknown): Blocker | undefined => BLOCKERS.find((one) => one === word);

/**
 * True for a disk problem. Disk problems matter on every member, and the other blockers only on the primary.
 */
export const isDiskBlocker = (blocker: Blocker | 'none' | undefined): boolean =>
  blocker === 'DiskFull' || blocker === 'DiskError';
