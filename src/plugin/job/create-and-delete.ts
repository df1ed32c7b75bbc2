/** Creates and deletes a Job of the plugin. Neither needs the permission to read Jobs. */
import type { Job } from 'kubernetes-types/batch/v1.d.ts';
import { messageOf } from '../../util/error-message.ts';
import type { Kubectl } from '../client/kubectl.ts';

/** Resolves with the Job's uid. `options` are further options of `kubectl create`. */
export const createJob = (kubectl: Kubectl, job: Job, ...options: readonly string[]): Promise<string> =>
  kubectl.text(['create', '-f', '-', '-o', 'jsonpath={.metadata.uid}', ...options], {
    input: JSON.stringify(job),
  });

/** Deletes a Job with its pod. A failure is only printed, so that it cannot hide the command's outcome. */
export async function deleteJob(kubectl: Kubectl, name: string): Promise<void> {
  const request = () =>
    kubectl.text(['delete', 'job', name, '--cascade=background', '--wait=false', '--ignore-not-found']);
  try {
    // Try twice, because a second Ctrl-C ends this kubectl too.
    await request().catch(request);
  } catch (error) {
    console.error(`The Job ${name} could not be deleted, and will expire by itself: ${messageOf(error)}`);
  }
}
