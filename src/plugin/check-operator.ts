/**
 * `kubectl mysql check` without a name: checks that the operator is installed and working. Knative can report
 * a Service as Ready although its pods no longer start, so the check sends the reconciler a real event.
 */

import { setTimeout as pause } from 'node:timers/promises';
import type { CronJob, Job } from 'kubernetes-types/batch/v1.d.ts';
import { nextRun } from '../backup/status/next-cron-run.ts';
import { CommandError, type Kubectl, Missing } from './client/kubectl.ts';
import { DATABASE_RESOURCE, NO_DATABASE_CRD } from './list-mysql-databases.ts';
import type { Paint } from './terminal-format.ts';

const NAMESPACE = 'mysql-operator';
const RESYNC = 'mysql-operator-resync';
const RESTART_ADAPTER = 'kubectl delete pod -l eventing.knative.dev/sourceName=mysql-operator';
/** How long to wait for the Job that sends the test event. It allows time to pull an image. */
const JOB_TIMEOUT_SECONDS = 120;
/**
 * How long after its scheduled time a resync counts as overdue. With the default schedule, this tolerates one
 * failed run.
 */
const RESYNC_GRACE_MS = 600_000;

interface Conditioned {
  readonly status?: {
    readonly conditions?: readonly {
      readonly type: string;
      readonly status: string;
      readonly message?: string;
    }[];
  };
}

/** A finding that is printed but does not fail the check, because the operator still works. */
export class CheckWarning extends CommandError {}

/** Checks each component of the operator and prints a line for it. Resolves with true if no check failed. */
export async function check(kubectl: Kubectl, paint: Paint): Promise<boolean> {
  let isGood = true;
  const runCheck = async (what: string, find: () => Promise<string>): Promise<void> => {
    try {
      console.log(`${paint('green', 'ok  ')}  ${what}: ${await find()}`);
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      const isWarning = error instanceof CheckWarning;
      if (!isWarning) isGood = false;
      console.log(`${isWarning ? 'note' : paint('red', 'no  ')}  ${what}: ${error.message}`);
    }
  };
  const isReady = async (kind: string): Promise<string> => {
    const { status } = await kubectl.json<Conditioned>('get', kind, NAMESPACE, `--namespace=${NAMESPACE}`);
    const ready = status?.conditions?.find(({ type }) => type === 'Ready');
    if (ready?.status !== 'True') throw new CommandError(ready?.message ?? 'not ready');
    return 'ready';
  };
  await runCheck('the definition of Mysql', async () => {
    await kubectl.text(['get', 'crd', 'mysqls.example.com']);
    return 'installed';
  });
  await runCheck('the definition of MysqlDatabase', async () => {
    await kubectl.text(['get', 'crd', DATABASE_RESOURCE]).catch((error: unknown) => {
      if (!(error instanceof Missing)) throw error;
      throw new CheckWarning(
        `${NO_DATABASE_CRD}. Mysqls work without it. Apply mysql-operator-crd.yaml, then restart the event adapter: ${kubectl.typed(RESTART_ADAPTER, NAMESPACE)}`,
      );
    });
    return 'installed';
  });
  await runCheck('the event source', () => isReady('apiserversource'));
  await runCheck('the reconciler', () => isReady('ksvc'));
  const resync = kubectl.json<CronJob>('get', 'cronjob', RESYNC, `--namespace=${NAMESPACE}`);
  await runCheck('the last resync', async () => lastResync(await resync, kubectl, new Date()));
  await runCheck('an event to the reconciler', async () => sendTestEvent(await resync, kubectl));
  return isGood;
}

/**
 * Returns the time of the last successful resync. Throws CommandError if the CronJob is suspended or a run is
 * overdue. Throws CheckWarning if the first run is still to come, or the next run cannot be computed.
 */
export function lastResync({ metadata, spec, status }: CronJob, kubectl: Kubectl, now: Date): string {
  if (spec?.suspend) throw new CommandError('it is suspended: lost events are never recovered');
  const last = status?.lastSuccessfulTime;
  const next = spec && nextRun(spec.schedule, new Date(last ?? metadata?.creationTimestamp ?? 0));
  if (!next)
    throw new CheckWarning(
      `${last ?? 'none has succeeded yet'}; it is unknown whether one is overdue by the schedule "${spec?.schedule}"`,
    );
  if (now.getTime() > next.getTime() + RESYNC_GRACE_MS)
    throw new CommandError(
      `none has succeeded ${last ? `since ${last}` : 'yet'}: ${kubectl.typed('kubectl get job', NAMESPACE)}`,
    );
  if (!last) throw new CheckWarning('none has succeeded yet, as is usual in the first minutes');
  return last;
}

/**
 * Tests whether the reconciler starts and responds. It runs a Job from the resync CronJob's template, which
 * posts one event for a Mysql that does not exist.
 */
async function sendTestEvent({ spec }: CronJob, kubectl: Kubectl): Promise<string> {
  const namespaceOption = `--namespace=${NAMESPACE}`;
  const template = spec?.jobTemplate;
  const [container, ...others] = template?.spec?.template.spec?.containers ?? [];
  if (!template?.spec || !container) throw new CommandError(`the CronJob ${RESYNC} has no container`);
  const name = `mysql-operator-check-${Date.now().toString(36)}`;
  const pod = template.spec.template;
  const containers = [{ ...container, command: [...(container.command ?? []), '--wake'] }, ...others];
  const job = {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name },
    spec: { ...template.spec, backoffLimit: 0, template: { ...pod, spec: { ...pod.spec, containers } } },
  };
  const started = performance.now();
  await kubectl.text(['create', '-f', '-', namespaceOption], { input: JSON.stringify(job) });
  try {
    while (performance.now() - started < JOB_TIMEOUT_SECONDS * 1_000) {
      const { status } = await kubectl.json<Job>('get', 'job', name, namespaceOption);
      if (status?.succeeded)
        return `answered, ${Math.round((performance.now() - started) / 1_000)} s after the test Job was created`;
      if (status?.failed)
        throw new CommandError(
          `no answer, even if Knative reports the Service as ready. To see why: ${kubectl.typed('kubectl get revision,pod', NAMESPACE)}`,
        );
      await pause(1_000);
    }
    throw new CommandError(
      `the Job ${name} did not end within ${JOB_TIMEOUT_SECONDS} s: ${kubectl.typed(`kubectl describe job ${name}`, NAMESPACE)}`,
    );
  } finally {
    await kubectl.text(['delete', 'job', name, namespaceOption, '--wait=false']).catch(() => undefined);
  }
}
