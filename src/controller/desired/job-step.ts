/** The kinds of Jobs, and the steps of which they consist. */
import type { EnvVar } from 'kubernetes-types/core/v1.d.ts';

export type JobKind = 'backup' | 'verify' | 'restore';

/** The container beside a step that is `withServer`. */
export const JOB_SERVER_CONTAINER = 'server';

/** One container. `operator`: a command of the program `backup` in the operator's own image, or the file of another program there. `member`: a script in the image of the members. */
export interface Step {
  readonly name: string;
  readonly of: 'operator' | 'member';
  readonly run: string;
  readonly env?: readonly EnvVar[];
  /** For a last step of the operator: a container of the members' image runs beside it, with the same `env` (src/private-server). */
  readonly withServer?: true;
  /** Its heap has no fixed size. Node.js then sizes it by the container's memory limit. */
  readonly growsWithTables?: true;
}
