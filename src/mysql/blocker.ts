/** Why a write would not commit on a server that runs. Its agent knows best, as it sees the volume and what lasts (scripts/agent-writable.sh). */

const BLOCKERS = [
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
