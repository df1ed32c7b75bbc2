/** What the application reports. Times are milliseconds since 1970, so its clock must be that of the test. */

export const CHECKED_TABLES = ['heartbeats', 'orders'] as const;

/** An acknowledged row. The ids of a table ascend. */
export interface Write {
  readonly kind: 'write';
  readonly at: number;
  readonly table: (typeof CHECKED_TABLES)[number];
  readonly id: number;
}

/** The last heartbeat that a client of the read Service saw. `at` is when it began to ask. */
export interface Read {
  readonly kind: 'read';
  readonly at: number;
  readonly serverId: number;
  readonly heartbeat: number;
  readonly isNewConnection: boolean;
}

/** The application's own storm left no connection for a read. */
export interface CrowdedOut {
  readonly kind: 'crowded-out';
  readonly at: number;
}

/** A job, or a request of a pool, has ended. */
export interface Work {
  readonly kind: 'work';
  readonly at: number;
  readonly name: string;
  readonly beganAt: number;
  /** `own-lock`: it gave up waiting for another session of the application. */
  readonly outcome: 'done' | 'too-large' | 'own-lock' | 'failed';
  readonly error?: string;
}

export type AppEvent = Write | Read | CrowdedOut | Work;

export const JOBS = [
  'report',
  'large-row',
  'many-tables',
  'batch-small',
  'batch-near-limit',
  'batch-past-limit',
  'batch-120mb',
  'parallel-batches',
  'storm',
  'add-index',
  'add-column',
] as const;
export type Job = (typeof JOBS)[number];
