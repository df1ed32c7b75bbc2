/**
 * `kubectl mysql check` without a name: checks that the operator is installed and working. Knative can report
 * a Service as Ready although its pods no longer start, so the check sends the reconciler a real event.
 */

import { setTimeout as pause } from 'node:timers/promises';
import type { CronJob, Job } from 'kubernetes-types/batch/v1.d.ts';
import type { StorageClass } from 'kubernetes-types/storage/v1.d.ts';
import { NO_DEFAULT_CLASS, NO_DEFAULT_CLASS_REMEDY } from '../api/missing-storage-class.ts';
import { nextRun } from '../backup/status/next-cron-run.ts';
import { CommandError, type Kubectl, Missing } from './client/kubectl.ts';
import {
  type Mode,
  modeOf,
  OPERATOR_NAMESPACE as NAMESPACE,
  readinessOf,
  readWorkloads,
  whyNoMode,
} from './client/operator-mode.ts';
import type { Paint } from './client/terminal-format.ts';
import { defaultClassOf } from './default-storage-class.ts';
import { DATABASE_RESOURCE, NO_DATABASE_CRD } from './list-mysql-databases.ts';
import { listed } from './production-check-inputs.ts';

const RESYNC = 'mysql-operator-resync';
const RESTART_ADAPTER = 'kubectl delete pod -l eventing.knative.dev/sourceName=mysql-operator';
/** How long to wait for the Job that sends the test event. It allows time to pull an image. */
const JOB_TIMEOUT_SECONDS = 120;
/**
 * How long after its scheduled time a resync counts as overdue. With the default schedule, this tolerates one
 * failed run.
 */
const RESYNC_GRACE_MS = 600_000;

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
  const workloads = await readWorkloads(kubectl);
  const mode = modeOf(workloads);
  await runCheck('the definition of Mysql', async () => {
    await kubectl.text(['get', 'crd', 'mysqls.example.com']);
    return 'installed';
  });
  await runCheck('the definition of MysqlDatabase', async () => {
    await kubectl.text(['get', 'crd', DATABASE_RESOURCE]).catch((error: unknown) => {
      if (!(error instanceof Missing)) throw error;
      // The watcher notices a new CRD by itself, but Knative's adapter does not.
      const restart =
        mode === 'with Knative'
          ? `, then restart the event adapter: ${kubectl.typed(RESTART_ADAPTER, NAMESPACE)}`
          : '';
      throw new CheckWarning(
        `${NO_DATABASE_CRD}. Mysqls work without it. Apply mysql-operator-crd.yaml${restart}`,
      );
    });
    return 'installed';
  });
  await runCheck('the default StorageClass', () => defaultClassName(kubectl));
  await runCheck('the installation', async () => {
    if (!mode) throw new CommandError(whyNoMode(workloads));
    return mode;
  });
  for (const workload of workloads)
    if (workload.mode === mode && workload.title)
      await runCheck(workload.title, async () => readinessOf(workload, kubectl));
  if (mode === 'without Knative') await runCheck('the Services', () => findServices(kubectl));
  const resync = kubectl.json<CronJob>('get', 'cronjob', RESYNC, `--namespace=${NAMESPACE}`);
  await runCheck('the last resync', async () => lastResync(await resync, kubectl, new Date()));
  await runCheck('an event to the reconciler', async () => sendTestEvent(await resync, kubectl, mode));
  return isGood;
}

/**
 * Returns the name of the default StorageClass. Throws CheckWarning if there is none or it is unknown, which
 * is no failure because Mysqls that name a class need no default.
 */
async function defaultClassName(kubectl: Kubectl): Promise<string> {
  const classes = await listed(kubectl.list<StorageClass>('storageclasses'));
  if ('unreadable' in classes) throw new CheckWarning(`unknown: ${classes.unreadable}`);
  const name = defaultClassOf(classes)?.metadata?.name;
  if (name) return name;
  throw new CheckWarning(
    `${NO_DEFAULT_CLASS}, so no volumes are provisioned for a Mysql that is created without spec.storage.storageClassName. ${NO_DEFAULT_CLASS_REMEDY}`,
  );
}

/**
 * Throws CommandError if the Service of the reconciler or the archiver is missing, and CheckWarning if that
 * is unknown. A switch that leaves Knative's Services in place loses them when their owners are deleted.
 */
async function findServices(kubectl: Kubectl): Promise<string> {
  for (const name of ['mysql-operator', 'mysql-operator-archive'])
    await kubectl.text(['get', 'service', name, `--namespace=${NAMESPACE}`]).catch((error: unknown) => {
      if (error instanceof Missing)
        throw new CommandError(
          `${name} is missing, as can happen in a switch from Knative. Apply the manifests or run helm upgrade again: see "Switch modes" in docs/user/install.md`,
        );
      throw error instanceof CommandError ? new CheckWarning(`unknown: ${error.message}`) : error;
    });
  return 'present';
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
async function sendTestEvent({ spec }: CronJob, kubectl: Kubectl, mode: Mode | undefined): Promise<string> {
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
          mode === 'with Knative'
            ? `no answer, even if Knative reports the Service as ready. To see why: ${kubectl.typed('kubectl get revision,pod', NAMESPACE)}`
            : `no answer. To see why: ${kubectl.typed('kubectl get deployment,service,pod', NAMESPACE)}`,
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
