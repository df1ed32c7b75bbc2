/**
 * What members at rest cost a node, with everything that is charged for them: their own processes, and the share of the kubelet and the container
 * runtime. That share is the difference to the same node before the members were there.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { API_VERSION, KIND } from '../../src/api/object-names-labels-and-ports.ts';
import { kubectl, kubectlWith } from '../e2e/support/kubectl.ts';
import { asleep } from '../e2e/support/operator.ts';
import { onNode } from '../e2e/support/tools.ts';

const MEMBERS = 3;
/** Seconds. */
const LASTS = 60;
/** Seconds until the work that a start leaves behind, such as checkpoints and removed pods, has passed. */
const SETTLES = 20;

/** Percent of a core for each member, by process. */
export type RestCost = Readonly<Record<string, number>>;

export async function costOfRest(
  namespace: string,
  image: string,
  tell: (text: string) => void,
): Promise<RestCost> {
  if (onNode.missing) throw new Error(`--only rest reads the processes of the node: ${onNode.missing}`);
  await asleep();
  await pause(SETTLES * 1_000);
  tell(`the node without members, ${LASTS} s`);
  const without = await cpuWithin(LASTS);
  const mysql = {
    apiVersion: API_VERSION,
    kind: KIND,
    metadata: { name: 'rest', namespace },
    spec: { size: MEMBERS, image, storage: { size: '1Gi' } },
  };
  await kubectlWith(JSON.stringify(mysql), 'apply', '-f', '-');
  await kubectl('wait', '-n', namespace, 'mysql/rest', '--for=condition=Ready', '--timeout=300s');
  await asleep();
  await pause(SETTLES * 1_000);
  tell(`${MEMBERS} members at rest, ${LASTS} s`);
  const withMembers = await cpuWithin(LASTS);
  const cost = (seconds: number) => (seconds / LASTS / MEMBERS) * 100;
  const each = Object.entries(withMembers).map(([name, seconds]): [string, number] => [
    name,
    cost(seconds - (without[name] ?? 0)),
  ]);
  return { ...Object.fromEntries(each), all: each.reduce((sum, [, percent]) => sum + percent, 0) };
}

/** Seconds of CPU by process name. Children that have ended count for the process that waited for them, as the runtime does for probes. */
async function cpuWithin(seconds: number): Promise<Record<string, number>> {
  const before = await cpu();
  await pause(seconds * 1_000);
  const after = await cpu();
  return Object.fromEntries(
    Object.entries(after).map(([name, ticks]) => [name, (ticks - (before[name] ?? 0)) / TICKS]),
  );
}

/** Of a second: USER_HZ, which is 100 on every architecture that Kubernetes runs on. */
const TICKS = 100;
const RUNTIME = ['kubelet', 'containerd'];
/** The parent of all processes of a pod. */
const SHIM = 'containerd-shim';

interface Process {
  readonly name: string;
  readonly parent: string;
  readonly ticks: number;
}

/** Clock ticks of pods and their runtime since each process began, summed up by name (proc(5), /proc/PID/stat). */
async function cpu(): Promise<Record<string, number>> {
  const text = await onNode.run('sh', '-c', 'cat /proc/[0-9]*/stat 2>/dev/null || :');
  const processes = new Map<string, Process>();
  for (const line of text.split('\n')) {
    const [, pid, name, rest = ''] = /^(\d+) \((.*)\) (.*)$/.exec(line) ?? [];
    if (!pid || !name) continue;
    const fields = rest.split(' ');
    const ticks = fields.slice(11, 15).reduce((sum, one) => sum + Number(one), 0);
    processes.set(pid, { name: name.startsWith(SHIM) ? SHIM : name, parent: fields[1] ?? '', ticks });
  }
  const isOfPod = ({ name, parent }: Process): boolean => {
    const above = processes.get(parent);
    return name === SHIM || (above !== undefined && isOfPod(above));
  };
  const sums: Record<string, number> = {};
  for (const one of processes.values()) {
    if (RUNTIME.includes(one.name) || isOfPod(one)) sums[one.name] = (sums[one.name] ?? 0) + one.ticks;
  }
  return sums;
}
