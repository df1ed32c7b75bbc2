/**
 * Serves a simulated cluster to `kubectl mysql undo`. The test plays the Job's program: it writes the pod's
 * log, and sees the commands that the plugin runs in the container.
 */
import { once } from 'node:events';
import { PassThrough, Readable } from 'node:stream';
import type { TestContext } from 'node:test';
import { ANNOTATION, API_VERSION, KIND, LABEL } from '../../src/api/object-names-labels-and-ports.ts';
import type { UndoAnswer, UndoLine } from '../../src/api/undo.ts';
import { formatArchiverStatus } from '../../src/backup/status/archiver-status.ts';
import {
  type Exec,
  type JsonObject,
  nameOf,
  serveApi,
  textAt,
} from '../../src/dev/fakes/kubernetes/index.ts';
import { eventually } from './eventually.ts';
import { runPlugin } from './plugin.ts';
import { aStage, REF } from './stage.ts';
import { deleteObject, editObject } from './user-actions.ts';

export const UUID = '3e11fa47-71ca-11e1-9e33-c80aa9429562';

export interface Script {
  /** The lines with which the log of each new pod begins. */
  start: readonly UndoLine[];
  /** The lines that follow an answer and its progress line. */
  afterAnswer: readonly UndoLine[];
  /** The output of `undo-conflicts`, or undefined if that command fails. */
  conflicts: string | undefined;
  /** Matches the requests that the user may not make, as `METHOD path`. */
  forbidden: RegExp;
}

/** The permissions that neither `history` nor `connect` needs. */
const BEYOND_HISTORY = /\/secrets|^GET .*\/jobs/;

export async function anUndoStage(context: TestContext, given: Partial<Script> = {}) {
  const script: Script = { start: [], afterAnswer: [], conflicts: '', forbidden: BEYOND_HISTORY, ...given };
  const stack = new AsyncDisposableStack();
  context.after(() => stack.disposeAsync());
  const stage = stack.use(await aStage());
  const { cluster } = stage;
  const { api } = cluster;
  const stringData = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'key' };
  cluster.applyYaml(
    JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 's3' }, stringData }),
  );
  stage.apply({ size: 1, backup: { store: { bucket: 'backups', credentialsSecret: 's3' } } });
  await stage.converged();
  const setStatus = (version: string, kind: string, name: string, status: JsonObject) =>
    api.patch(api.kindOf(version, kind), REF.namespace, name, 'merge', { status }, STATUS);
  setStatus(API_VERSION, KIND, 'db', { backup: { firstRecoverabilityPoint: '2026-01-01T00:00:00Z' } });
  const archiveUpTo = (last: number): void => {
    const status = formatArchiverStatus({
      history: '',
      since: '',
      last: '',
      at: '',
      gtids: `${UUID}:1-${last}`,
    });
    const metadata = { annotations: { [ANNOTATION.archived]: status } };
    editObject(cluster, 'batch/v1', 'CronJob', { ...REF, name: 'db-backup' }, { metadata });
  };
  archiveUpTo(9);

  const logs = new Map<string, UndoLine[]>();
  const linesOf = (pod: string): UndoLine[] => {
    const lines = logs.get(pod) ?? [...script.start];
    logs.set(pod, lines);
    return lines;
  };
  const answers: UndoAnswer[] = [];
  const exec: Exec = ({ pod, container, command: [, , verb, answer = ''] }) => {
    if (container !== 'undo') return undefined;
    if (verb === 'undo-conflicts') return finished(script.conflicts);
    answers.push(JSON.parse(answer));
    linesOf(pod).push({ progress: 'undoing' }, ...script.afterAnswer);
    return finished('');
  };
  const requests: string[] = [];
  const { kubeconfig, close } = await serveApi(api, {
    exec,
    logOf: (_, pod) =>
      linesOf(pod)
        .map((line) => `${JSON.stringify(line)}\n`)
        .join(''),
    intercept: ({ method, path }) => {
      requests.push(`${method} ${path}`);
      cluster.settle();
      return script.forbidden.test(`${method} ${path}`) ? forbid(path) : undefined;
    },
  });
  stack.defer(close);

  const list = (version: string, kind: string) => {
    cluster.settle();
    return api.list(api.kindOf(version, kind), REF.namespace);
  };
  const ofUndo = (one: JsonObject) => textAt(one, 'metadata', 'labels', LABEL.job) === 'undo';
  const runningPod = (): Promise<string> =>
    eventually('the pod of the undo runs', 60, async () =>
      list('v1', 'Pod')
        .filter((one) => ofUndo(one) && textAt(one, 'status', 'phase') === 'Running')
        .map(nameOf)
        .at(0),
    );
  return {
    ...{ stage, script, answers, requests, kubeconfig, archiveUpTo, setStatus, linesOf, runningPod },
    jobs: () => list('batch/v1', 'Job').filter(ofUndo),
    events: () => list('v1', 'Event').filter(({ reason }) => reason === 'Undone'),
    /** Runs `kubectl mysql undo db` for the fifth transaction, without a terminal. */
    undo: (...args: string[]) =>
      stack.adopt(
        runPlugin([`--kubeconfig=${kubeconfig}`, 'undo', 'db', `${UUID}:5`, ...args], ''),
        ({ child }) => void child.kill('SIGKILL'),
      ),
    evict: (name: string): void => {
      const conditions = [{ type: 'DisruptionTarget', status: 'True' }];
      setStatus('v1', 'Pod', name, { phase: 'Failed', conditions });
      deleteObject(cluster, 'v1', 'Pod', { ...REF, name });
    },
  };
}

const STATUS = { manager: 'test', subresource: 'status' } as const;

function forbid(path: string) {
  const message = `User "eve" cannot use resource "${path.split('/').at(-1)}"`;
  return {
    status: 403,
    body: { kind: 'Status', apiVersion: 'v1', status: 'Failure', reason: 'Forbidden', code: 403, message },
  };
}

/** Returns a command that prints `output`, or fails if there is none. */
function finished(output: string | undefined): ReturnType<Exec> {
  const stdout = Readable.from([Buffer.from(output ?? '')]);
  const ended = once(stdout, 'end').then(() => (output === undefined ? 1 : 0));
  return { stdin: new PassThrough(), stdout, stderr: Readable.from([]), ended, kill: () => undefined };
}
