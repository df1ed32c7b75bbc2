/**
 * Makes a Job empty its scratch volume, because a storage class with the Retain policy keeps the volume after
 * the pod is gone. The last step does this, or any step that fails.
 */
import type { Volume } from 'kubernetes-types/core/v1.d.ts';
import type { Step } from './job-step-types.ts';

/**
 * Sets MYSQL_EMPTY_SCRATCH on each step, which the `backup` program and job.sh read. A restore's volume
 * belongs to a member, and is never emptied.
 */
export function withCleanup(steps: readonly Step[], data: Volume): readonly Step[] {
  if (!data.ephemeral) return steps;
  return steps.map((step) => ({
    ...step,
    env: [
      ...(step.env ?? []),
      { name: 'MYSQL_EMPTY_SCRATCH', value: step === steps.at(-1) ? 'always' : 'on-failure' },
    ],
  }));
}
