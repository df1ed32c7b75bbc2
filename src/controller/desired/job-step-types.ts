/** Defines the kinds of Jobs and their steps. */
import type { EnvVar } from 'kubernetes-types/core/v1.d.ts';

export type JobKind = 'backup' | 'verify' | 'restore' | 'history' | 'undo';

/** The name of the MySQL container that runs beside a step with `withServer`. */
export const JOB_SERVER_CONTAINER = 'server';

/**
 * One step of a Job, which runs as one container. With `of: 'operator'`, it uses the operator's image, and
 * `run` is a command of the `backup` program or the file of another program. With `of: 'member'`, it uses the
 * members' MySQL image, and `run` is a script.
 */
export interface Step {
  readonly name: string;
  readonly of: 'operator' | 'member';
  readonly run: string;
  readonly env?: readonly EnvVar[];
  /**
   * Runs a container of the members' MySQL image beside this step, with the same `env` (src/private-server).
   * Only for a last step that uses the operator's image.
   */
  readonly withServer?: true;
  /**
   * The step's memory use grows with the number of tables, so it gets no fixed heap size. Node.js then sizes
   * the heap by the container's memory limit.
   */
  readonly growsWithTables?: true;
}
