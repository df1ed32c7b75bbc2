/** Builds and installs the operator, and lets tests observe and disturb it. */
import { execFileSync, type StdioOptions } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { kubectl, pollCluster } from './kubectl.ts';
import { ADAPTER, FUNCTION_PODS, NAMESPACE } from './names.ts';

export const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
/** The folder for the image, the overlay and the logs of a run. */
export const WORK = join(ROOT, '.cache/cluster-suite');

export function loadCommand(): string {
  const load = process.env.CLUSTER_LOAD;
  if (!load)
    throw new Error('say --image, or set CLUSTER_LOAD to the command that loads an archive into the cluster');
  return load;
}

/** Sends a build's output to standard error, because standard output is reserved for results. */
const STDIO = ['ignore', 2, 2] as const satisfies StdioOptions;

/** Builds an image archive with `npm run image`, which every release has. */
function writeImage(root: string, image: string, archive: string, env = process.env): void {
  const args = ['run', '--silent', 'image', '--', '--tag', image, '--output', archive];
  execFileSync('npm', args, { stdio: STDIO, cwd: root, env });
}

/**
 * Returns an environment in which the loader prefers the libraries beside libc. Releases before 0.4.0 copy
 * each library of Node to the path at which it was found, and in their image Node finds only those.
 */
function preferringSystemLibraries(): NodeJS.ProcessEnv {
  const { sharedObjects } = process.report.getReport() as { sharedObjects: readonly string[] };
  const libc = sharedObjects.find((path) => basename(path).startsWith('libc.'));
  return { ...process.env, ...(libc && { LD_LIBRARY_PATH: dirname(libc) }) };
}

export function loadImage(load: string, archive: string): void {
  execFileSync('sh', ['-c', `${load} "$1"`, 'sh', archive], { stdio: STDIO });
}

/**
 * Builds the operator's image in the folder `work`, and loads it into the cluster. Each build gets a new tag,
 * because Knative does not notice a changed image under an old one.
 */
export function buildImage(work: string): string {
  const load = loadCommand();
  const image = `dev.local/mysql-operator:test-${Date.now().toString(36)}`;
  const archive = join(work, 'image.tar');
  writeImage(ROOT, image, archive);
  loadImage(load, archive);
  return image;
}

/** Builds and loads the image of a release's checkout. A release never changes, so the archive is reused. */
export function releasedImage(work: string, release: string): string {
  const load = loadCommand();
  const tag = `test-${basename(release)}`;
  const image = `dev.local/mysql-operator:${tag}`;
  const archive = join(work, `${tag}.tar`);
  if (!existsSync(archive)) {
    writeImage(release, image, `${archive}.new`, preferringSystemLibraries());
    renameSync(`${archive}.new`, archive);
  }
  loadImage(load, archive);
  return image;
}

/** The folders in knative/ that install the operator with and without Knative. */
export type Base = 'base' | 'base-without-knative';

/**
 * Writes a kustomize overlay with this image into `folder`, and returns that path. The folder must be three
 * levels below the project's root.
 */
export function writeOverlay(folder: string, image: string, base: Base = 'base'): string {
  const at = image.lastIndexOf(':');
  mkdirSync(folder, { recursive: true });
  const kustomization = {
    apiVersion: 'kustomize.config.k8s.io/v1beta1',
    kind: 'Kustomization',
    // Earlier releases have no knative/policy folder.
    resources: [`../../../knative/${base}`, '../../../knative/policy'].filter((path) =>
      existsSync(join(folder, path)),
    ),
    images: [{ name: 'dev.local/mysql-operator', newName: image.slice(0, at), newTag: image.slice(at + 1) }],
    // Suspend the resync and let tests start it, because a scheduled run could wake an idle reconciler.
    patches: [
      {
        target: { kind: 'CronJob', name: 'mysql-operator-resync' },
        patch: '[{"op": "add", "path": "/spec/suspend", "value": true}]',
      },
    ],
  };
  writeFileSync(join(folder, 'kustomization.yaml'), JSON.stringify(kustomization, undefined, 2));
  return folder;
}

const SERVICES = ['mysql-operator', 'mysql-operator-archive'];
const WATCHER = 'mysql-operator-watcher';
const inOperator = (...args: readonly string[]): Promise<string> => kubectl('-n', NAMESPACE, ...args);
const exists = async (kind: string, name: string): Promise<boolean> =>
  (await inOperator('get', kind, name, '--ignore-not-found', '-o', 'name')) !== '';

export const runsWithoutKnative = (): Promise<boolean> => exists('deployment', WATCHER);

/**
 * Removes what is left of an installation with or without Knative before the other kind is installed, as
 * "Switch modes" in docs/user/install.md describes.
 */
async function removeOtherMode(wantsKnative: boolean): Promise<void> {
  const hasWatcher = await runsWithoutKnative();
  if (wantsKnative && hasWatcher) {
    await inOperator('delete', 'deployment,service', ...SERVICES, WATCHER, '--ignore-not-found');
  } else if (!wantsKnative && !hasWatcher && (await exists('service', 'mysql-operator'))) {
    await inOperator('delete', 'apiserversource,ksvc', ...SERVICES, '--ignore-not-found');
    await inOperator('wait', '--for=delete', 'service', ...SERVICES);
  }
}

/** Installs the CRDs and then the overlay, as a user does, and waits until the operator is ready. */
export async function install(overlay: string): Promise<void> {
  const wantsKnative = !readFileSync(join(overlay, 'kustomization.yaml'), 'utf8').includes(
    'base-without-knative',
  );
  await kubectl('apply', '-k', join(overlay, '../../../crds'));
  await removeOtherMode(wantsKnative);
  await kubectl('apply', '-k', overlay);
  if (!wantsKnative)
    return void (await inOperator('rollout', 'status', '--timeout=120s', 'deployment', ...SERVICES, WATCHER));
  await kubectl('wait', '-n', NAMESPACE, '--for=condition=Ready', '--timeout=120s', 'ksvc', '--all');
  await ready('apiserversource', 120);
  await adapterPods(1);
}

export const ready = (resource: string, seconds: number): Promise<string> =>
  kubectl(
    'wait',
    '-n',
    NAMESPACE,
    `--for=condition=Ready`,
    `--timeout=${seconds}s`,
    resource,
    'mysql-operator',
  );

const podsOf = async (selector: string): Promise<string[]> =>
  (await kubectl('get', 'pods', '-n', NAMESPACE, '-l', selector, '-o', 'name')).split('\n').filter(Boolean);

export const functionPods = (): Promise<string[]> => podsOf(FUNCTION_PODS);

/** Waits until the reconciler has no pod. */
export const asleep = (seconds = 180): Promise<true> =>
  pollCluster('the function is at zero', seconds, async () => (await functionPods()).length === 0);

/**
 * Waits until all of the reconciler's pods are terminating and get no more requests. The pods are gone only
 * half a minute later, which `asleep` waits for.
 */
export const atZero = (seconds = 180): Promise<true> =>
  pollCluster('no pod of the function takes requests', seconds, async () => {
    const columns = 'custom-columns=LEAVES:.metadata.deletionTimestamp';
    const leaves = await kubectl(
      'get',
      'pods',
      '-n',
      NAMESPACE,
      '-l',
      FUNCTION_PODS,
      '--no-headers',
      '-o',
      columns,
    );
    return !leaves.includes('<none>');
  });

/** Throws if a reconciler pod appears within this many seconds. */
export async function staysAsleep(seconds: number): Promise<void> {
  for (const end = performance.now() + seconds * 1_000; performance.now() < end;) {
    const pods = await functionPods();
    if (pods.length > 0) throw new Error(`${pods} woke although nothing happened`);
    await pause(1_000);
  }
}

export const adapterPodNames = (): Promise<string[]> => podsOf(ADAPTER);

async function adapterPods(count: number): Promise<void> {
  await pollCluster(`${count} adapter pods`, 120, async () => {
    const text = await kubectl('get', 'deployment', '-n', NAMESPACE, '-l', ADAPTER, '-o', 'json');
    const [deployment] = JSON.parse(text).items;
    const there = (await adapterPodNames()).length;
    return deployment && there === count && (deployment.status.readyReplicas ?? 0) === count;
  });
}

/** Stops or starts Knative's adapter, which delivers the events. */
export async function scaleAdapter(count: 0 | 1): Promise<void> {
  await kubectl('scale', 'deployment', '-n', NAMESPACE, '-l', ADAPTER, `--replicas=${count}`);
  await adapterPods(count);
}

let runs = 0;

/** Runs the resync once, as a Job from its CronJob, and returns the Job's log. */
export async function resyncNow(): Promise<string> {
  runs += 1;
  const job = `look-now-${process.pid}-${runs}`;
  await kubectl('create', 'job', '-n', NAMESPACE, job, '--from=cronjob/mysql-operator-resync');
  await kubectl('wait', '-n', NAMESPACE, '--for=condition=Complete', '--timeout=120s', `job/${job}`);
  const log = await kubectl('logs', '-n', NAMESPACE, `job/${job}`);
  await kubectl('delete', 'job', '-n', NAMESPACE, job);
  return log;
}
