/** The kinds of Jobs, and the steps of which they consist. */
import type { EnvVar } from 'kubernetes-types/core/v1.d.ts';

export type JobKind = 'backup' | 'verify' | 'restore';

/** One container. `operator`: the program `backup` of the operator's own image. `member`: a script in the image of the members. */
export interface Step {
  readonly name: string;
  readonly of: 'operator' | 'member';
  readonly run: string;
  readonly env?: readonly EnvVar[];
}
