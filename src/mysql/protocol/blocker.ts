/** Why a write would not commit on a server that runs. Its agent knows best, as it sees the volume and what lasts. */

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

/** These matter on every member, the others only on the primary. */
export const isOfDisk = (blocker: Blocker | 'none' | undefined): boolean =>
  blocker === 'DiskFull' || blocker === 'DiskError';
