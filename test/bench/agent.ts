/** What the installed operator's members cost at rest, and how long clients wait in a switchover, a failover and a wake. */
import { setTimeout as pause } from 'node:timers/promises';
import { APP, clientsOf } from '../e2e/faults/clients.ts';
import { untilState } from '../e2e/faults/sleepers.ts';
import { type E2eTest, freshNamespace } from '../e2e/support/e2e.ts';
import { kubectl } from '../e2e/support/kubectl.ts';
import { primaryOf, routesItself, signal, switchTo } from '../e2e/support/members.ts';
import { realMysql } from '../e2e/support/samples.ts';
import { spreadOf } from '../support/spread.ts';
import { timesToWake } from './sleep.ts';

const MEMBERS = 3;
/** Seconds until the work of a start has passed, and of the measurement. */
const [SETTLES, LASTS] = [30, 40];

/** By what was measured, with its unit. */
export type Figures = Readonly<Record<string, number>>;

export async function figuresOfMembers(rounds: number, tell: (text: string) => void): Promise<Figures> {
  const at = await freshNamespace();
  const clear = () => at.kubectl('delete', 'mysql,pod', '--all', '--wait=false');
  try {
    await at.apply(realMysql('m', APP));
    await at.until('m', 'Healthy', 300);
    await routesItself(at, 'm');
    tell('at rest');
    const rest = await atRest(at);
    const pauses = await pausesOfWrites(at, rounds);
    await clear();
    await at.kubectl('wait', 'pod', '--all', '--for=delete', '--timeout=180s');
    const wakes = Object.entries(await timesToWake(at, rounds, tell)).map(([name, seconds]) => [
      `wake, ${name}: median s`,
      spreadOf(seconds).median,
    ]);
    return { ...rest, ...pauses, ...Object.fromEntries(wakes) };
  } finally {
    await clear();
    await kubectl('delete', 'namespace', at.namespace, '--wait=false');
  }
}

async function pausesOfWrites(at: E2eTest, rounds: number): Promise<Figures> {
  using clients = await clientsOf(at, ['plain']);
  const ready = (status: boolean) =>
    at.kubectl('wait', 'mysql/m', `--for=condition=Ready=${status}`, '--timeout=120s');
  // a switchover is short and scatters more
  for (let round = 0; round < 3 * rounds; round += 1) {
    const next = (Number((await primaryOf(at, 'm')).at(-1)) + 1) % MEMBERS;
    await clients.across('switchover', () => switchTo(at, 'm', next));
    await untilState(at, 'm', 'Healthy');
  }
  for (let round = 0; round < rounds; round += 1) {
    const primary = await primaryOf(at, 'm');
    await clients.across('failover', () => Promise.all([ready(false), signal(at, primary, 'KILL')]));
    await untilState(at, 'm', 'Healthy');
  }
  await clients.conclude();
  return Object.fromEntries(
    [...clients.gaps].map(([what, seconds]) => [`${what}: median s`, spreadOf(seconds).median]),
  );
}

interface Usage {
  readonly container: string;
  readonly at: number;
  readonly cpuSeconds: number;
  readonly workingSet: number;
}

/** By the containers' cgroups, as the kubelets tell it. */
async function atRest(at: E2eTest): Promise<Figures> {
  await pause(SETTLES * 1_000);
  const before = await usage(at);
  await pause(LASTS * 1_000);
  const figures: Record<string, number> = {};
  const add = (name: string, value: number) => {
    figures[name] = (figures[name] ?? 0) + value / MEMBERS;
  };
  for (const [key, now] of await usage(at)) {
    const then = before.get(key) ?? now;
    const percent = (100 * (now.cpuSeconds - then.cpuSeconds)) / ((now.at - then.at) / 1_000);
    add('a member at rest: % of a core', percent);
    add(`  ${now.container}: % of a core`, percent);
    add(`  ${now.container}: working set, MiB`, now.workingSet / 2 ** 20);
  }
  return figures;
}

async function usage({ namespace, list }: E2eTest): Promise<Map<string, Usage>> {
  const found = new Map<string, Usage>();
  for (const node of new Set((await list('pod', 'app=mysql')).map(({ spec }) => spec.nodeName))) {
    const { pods } = JSON.parse(await kubectl('get', '--raw', `/api/v1/nodes/${node}/proxy/stats/summary`));
    for (const { podRef, containers } of pods)
      for (const { name, cpu, memory } of podRef.namespace === namespace ? containers : [])
        found.set(`${podRef.name}/${name}`, {
          container: name,
          at: Date.parse(cpu.time),
          cpuSeconds: cpu.usageCoreNanoSeconds / 1e9,
          workingSet: memory.workingSetBytes,
        });
  }
  return found;
}

export function comparison(before: Figures, after: Figures): string {
  const cell = (value: number | undefined) =>
    (Number.isFinite(value) ? (value?.toFixed(2) ?? '') : '').padStart(9);
  const rows = Object.entries(after).map(
    ([name, value]) =>
      `${name.padEnd(44)}${cell(before[name])}${cell(value)}${cell(value / (before[name] ?? 0))}`,
  );
  return [`${''.padEnd(44)}   before    after    ratio`, ...rows].join('\n');
}
