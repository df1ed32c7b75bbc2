/** The values of status.members[].awaitsRestart. */

/** The features that a running member gets only after a restart. */
export const RESTART_ITEMS = ['MemorySettings', 'AdminInterface', 'PreemptiveGarbageCollection'] as const;

export type RestartItem = (typeof RESTART_ITEMS)[number];
