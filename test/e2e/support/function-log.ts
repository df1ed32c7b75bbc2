/**
 * Collects the logs of all reconciler pods in one file while the suite runs. A log disappears with its pod,
 * so each is followed from the start.
 */
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { kubectl, kubectlLines } from './kubectl.ts';
import { FUNCTION_PODS, NAMESPACE } from './names.ts';

/** The log line of one reconcile. */
export interface ReconcileLine {
  readonly time: string;
  /** The reconciled Mysql, as `namespace/name`. */
  readonly cluster: string;
  readonly trigger: string;
  readonly state?: string;
  readonly writes?: number;
  readonly ms: number;
  readonly msg: string;
  readonly failure?: string;
}

/** Appends the logs of all reconciler pods to the file, until `stop` is called. */
export function collectLog(file: string): { readonly stop: () => Promise<void> } {
  writeFileSync(file, '');
  const followed = new Set<string>();
  const running = new Set<{ readonly stop: () => void }>();
  let stopped = false;
  const all: Promise<void>[] = [];

  async function follow(pod: string): Promise<void> {
    // Retry until the container has started and has a log, or until the pod is gone.
    for (let any = false; !any && !stopped;) {
      const logs = kubectlLines(['logs', '-n', NAMESPACE, '-f', '-c', 'function', pod], (line) => {
        any = true;
        appendFileSync(file, `${line}\n`);
      });
      running.add(logs);
      await logs.ended;
      running.delete(logs);
      if (!any) await pause(300);
      if (
        !any &&
        !(await kubectl('get', '-n', NAMESPACE, '--ignore-not-found', '-o', 'name', pod).catch(() => ''))
      )
        return;
    }
  }

  async function watchPods(): Promise<void> {
    while (!stopped) {
      const args = ['get', 'pods', '-n', NAMESPACE, '-l', FUNCTION_PODS, '--watch', '-o', 'name'];
      const watching = kubectlLines(args, (pod) => {
        if (followed.has(pod)) return;
        followed.add(pod);
        all.push(follow(pod));
      });
      running.add(watching);
      await watching.ended;
      running.delete(watching);
      // The API server ends a watch from time to time, so start another.
      if (!stopped) await pause(500);
    }
  }

  all.push(watchPods());
  return {
    stop: async () => {
      stopped = true;
      for (const one of running) one.stop();
      await Promise.all(all);
    },
  };
}

/** Returns the logged reconciles of this namespace's Mysqls, oldest first. */
export const reconcilesIn = (file: string, namespace: string): ReconcileLine[] =>
  (existsSync(file) ? readFileSync(file, 'utf8') : '')
    .split('\n')
    .filter((line) => line.includes(`"cluster":"${namespace}/`))
    .map((line) => JSON.parse(line) as ReconcileLine);
