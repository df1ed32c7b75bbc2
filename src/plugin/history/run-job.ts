/** Creates the search Job, and deletes it with its pod however the search ends. */
import { constants } from 'node:os';
import type { Job } from 'kubernetes-types/batch/v1.d.ts';
import type { History } from '../../api/history.ts';
import type { Named } from '../../api/kubernetes-object.ts';
import { messageOf } from '../../util/error-message.ts';
import { Forbidden, type Kubectl } from '../client/kubectl.ts';
import { waitForResult } from './wait-for-result.ts';

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Resolves with the result, or with the shell's exit code for the signal that has interrupted the search. */
export async function runJob(kubectl: Kubectl, job: Named<Job>): Promise<History | number> {
  const interruption = new AbortController();
  const { signal } = interruption;
  const interrupt = (name: NodeJS.Signals): void => interruption.abort(128 + constants.signals[name]);
  for (const name of SIGNALS) process.on(name, interrupt);
  // Only the progress can meet a closed pipe, because nothing goes to standard output while the Job exists.
  process.stderr.on('error', () => interrupt('SIGPIPE'));
  // A request that fails or is interrupted may still have created the Job, unless it was refused.
  let mayExist = true;
  try {
    const uid = await kubectl
      .text(['create', '-f', '-', '-o', 'jsonpath={.metadata.uid}'], { input: JSON.stringify(job) })
      .catch((error: unknown) => {
        mayExist = !(error instanceof Forbidden);
        throw error;
      });
    console.error(`The Job ${job.metadata.name} searches the binary log. Ctrl-C stops it.`);
    return await waitForResult(kubectl, { name: job.metadata.name, uid }, signal);
  } catch (error) {
    if (signal.aborted) return Number(signal.reason);
    throw error;
  } finally {
    if (mayExist) await deleteJob(kubectl, job.metadata.name);
    for (const name of SIGNALS) process.off(name, interrupt);
  }
}

async function deleteJob(kubectl: Kubectl, name: string): Promise<void> {
  const request = () =>
    kubectl.text(['delete', 'job', name, '--cascade=background', '--wait=false', '--ignore-not-found']);
  try {
    // Try twice, because a second Ctrl-C ends this kubectl too.
    await request().catch(request);
  } catch (error) {
    console.error(`The Job ${name} could not be deleted, and will expire by itself: ${messageOf(error)}`);
  }
}
