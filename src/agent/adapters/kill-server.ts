/**
 * Kills mysqld through a request to its container, whose processes the agent cannot signal. run.sh then
 * restarts the server.
 */
import { disarmCrashDetection } from './detect-mysqld-crash.ts';
import { readLine } from './pod-local-file-io.ts';
import type { PodContext } from './shared-dependencies.ts';

export const serverPid = ({ folders }: PodContext): string => readLine(folders.run, 'mysqld.pid');

/** Returns whether the server was killed. It is not if it has restarted with another pid meanwhile. */
export async function tryToKillServer(pod: PodContext, pid: string = serverPid(pod)): Promise<boolean> {
  if (pid === serverPid(pod)) disarmCrashDetection(pod);
  return (await pod.tools.run('kill', { tool: 'kill', args: [pid] })).exitCode === 0;
}

export async function killServer(pod: PodContext, pid?: string): Promise<void> {
  await tryToKillServer(pod, pid);
}
