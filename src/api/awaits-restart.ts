/** The values of status.members[].awaitsRestart. */
export const RESTART_ITEMS = ['MemorySettings', 'AdminInterface', 'PreemptiveGarbageCollection'] as const;

export type RestartItem = (typeof RESTART_ITEMS)[number];
