/** Creates the search Job, and deletes it with its pod however the search ends. */
import type { Job } from 'kubernetes-types/batch/v1.d.ts';
import type { History } from '../../api/history.ts';
import type { Named } from '../../api/kubernetes-object.ts';
import { Forbidden, type Kubectl } from '../client/kubectl.ts';
import { createJob, deleteJob } from '../job/create-and-delete.ts';
import { withInterruption } from '../job/interruption.ts';
import { waitForResult } from './wait-for-result.ts';

/** Resolves with the result, or with the shell's exit code for the signal that has interrupted the search. */
export function runJob(kubectl: Kubectl, job: Named<Job>): Promise<History | number> {
  const { name } = job.metadata;
  return withInterruption(async (signal) => {
    // A request that fails or is interrupted may still have created the Job, unless it was refused.
    let mayExist = true;
    try {
      const uid = await createJob(kubectl, job).catch((error: unknown) => {
        mayExist = !(error instanceof Forbidden);
        throw error;
      });
      console.error(`The Job ${name} searches the binary log. Ctrl-C stops it.`);
      return await waitForResult(kubectl, { name, uid, work: 'the search' }, signal);
    } catch (error) {
      if (signal.aborted) return Number(signal.reason);
      throw error;
    } finally {
      if (mayExist) await deleteJob(kubectl, name);
    }
  });
}
