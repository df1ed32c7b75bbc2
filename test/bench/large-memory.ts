/** Samples the resident memory of the programs in a namespace and of the operator, on the first node. */
import { setTimeout as pause } from 'node:timers/promises';
import { kubectl } from '../e2e/support/kubectl.ts';
import { NAMESPACE } from '../e2e/support/names.ts';
import { onNode } from '../e2e/support/tools.ts';

/** The peak MiB by the container's name. A mysqld counts apart from the other processes of its container. */
export type Peaks = Record<string, number>;

const PROCESSES =
  "grep -sHE '^(Name|VmRSS):' /proc/[0-9]*/status; grep -sHm1 -E '[0-9a-f]{64}' /proc/[0-9]*/cgroup; :";
/** The containers of the benchmark's own pods, and Knative's. */
const FOREIGN = /^(node|s3|queue-proxy|receive-adapter)$/;

/** Returns the name of each container by its id. */
async function containersIn(namespace: string): Promise<[string, string][]> {
  const path = ['initContainerStatuses', 'containerStatuses']
    .map((list) => `{range .items[*].status.${list}[*]}{.containerID} {.name} {end}`)
    .join('');
  const lines = await kubectl('get', 'pods', '-n', namespace, '-o', `jsonpath=${path}`);
  return [...lines.matchAll(/([0-9a-f]{64}) (\S+)/g)].map(([, id = '', name = '']) => [id, name]);
}

async function sample(namespace: string, peaks: Peaks): Promise<void> {
  const names = new Map((await Promise.all([namespace, NAMESPACE].map(containersIn))).flat());
  const text = await onNode.run('sh', '-c', PROCESSES);
  const byPid = (pattern: RegExp) =>
    new Map([...text.matchAll(pattern)].map(([, pid, value]) => [pid, value]));
  const [programs, sizes] = [byPid(/(\d+)\/status:Name:\s+(\S+)/g), byPid(/(\d+)\/status:VmRSS:\s+(\d+)/g)];
  const sums = new Map<string, number>();
  for (const [pid, id = ''] of byPid(/(\d+)\/cgroup:.*([0-9a-f]{64})/g)) {
    const name = names.get(id);
    if (!name || FOREIGN.test(name)) continue;
    const key = `${id}${name}${programs.get(pid) === 'mysqld' ? ': server' : ''}`;
    sums.set(key, (sums.get(key) ?? 0) + Number(sizes.get(pid) ?? 0) / 1_024);
  }
  for (const [key, size] of sums)
    peaks[key.slice(64)] = Math.max(peaks[key.slice(64)] ?? 0, Math.round(size));
}

/** Returns the seconds that `work` takes, and the peaks of memory meanwhile. */
export async function costOf(namespace: string, work: () => Promise<unknown>) {
  const memory: Peaks = {};
  const began = Date.now();
  let isWorking = true;
  const sampling = async () => {
    for (; isWorking; await pause(1_000)) await sample(namespace, memory);
  };
  const timed = work()
    .then(() => Math.round((Date.now() - began) / 1_000))
    .finally(() => {
      isWorking = false;
    });
  const [seconds] = await Promise.all([timed, sampling()]);
  return { seconds, memory };
}
