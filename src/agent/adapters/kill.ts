/** The server is in another container, so that container kills it. run.sh then starts it again. */
import { unwatchServer } from './crashes.ts';
import { readLine } from './files.ts';
import type { Pod } from './pod.ts';

export const serverPid = ({ folders }: Pod): string => readLine(folders.run, 'mysqld.pid');

export async function killServer(pod: Pod, pid: string = serverPid(pod)): Promise<void> {
  if (pid === serverPid(pod)) unwatchServer(pod);
  await pod.tools.run('kill', { tool: 'kill', args: [pid] });
}
