/**
 * Samples the memory of the long-lived containers. It asks the kubelets and the programs' probes, because a
 * command run in a container would add to that container's memory.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import {
  AGENT_CONTAINER,
  LABEL,
  POOLER_CONTAINER,
  SERVER_CONTAINER,
} from '../../src/api/object-names-labels-and-ports.ts';
import { messageOf } from '../../src/util/error-message.ts';
import { type E2eTest, e2eTestIn } from '../e2e/support/e2e.ts';
import { NAMESPACE } from '../e2e/support/names.ts';
import { endedByOom } from '../workload/oom-kills.ts';
import type { Program, RunningContainer, Sample } from '../workload/soak-oracles.ts';
import { containerMemory, type MemoryLookup } from './kubelet-stats.ts';
import { probePod } from './soak-probe-client.ts';

/**
 * The time between memory samples. It is shorter than the life of a reconciler pod that handles one event, so
 * that every such pod is sampled.
 */
const INTERVAL_MS = 15_000;

/** Maps the name of each sampled container to the program that runs in it. */
const PROGRAMS: Readonly<Record<string, Program>> = {
  [SERVER_CONTAINER]: 'mysqld',
  [AGENT_CONTAINER]: 'agent',
  [POOLER_CONTAINER]: 'pooler',
  function: 'reconciler',
  archive: 'archiver',
  source: 'source',
  watcher: 'watcher',
};

/**
 * Says whether a program is to be probed now. A probe collects garbage, which could prevent an OOM kill that
 * production would have, so a run leaves the programs alone for most of its time.
 */
export type IsProbed = (program: Program) => boolean;

function containersOf({ metadata, status }: Pod, memoryOf: MemoryLookup): RunningContainer[] {
  if (metadata?.deletionTimestamp) return [];
  const [namespace, pod] = [metadata?.namespace ?? '', metadata?.name ?? ''];
  return (status?.containerStatuses ?? []).flatMap(({ name, state, containerID: id, restartCount }) => {
    const program = PROGRAMS[name];
    if (!program || !id || !state?.running) return [];
    const bytes = memoryOf(namespace, pod, name)?.rssBytes;
    const anonymousMiB = bytes ? bytes / 2 ** 20 : undefined;
    return [{ program, pod, role: metadata?.labels?.[LABEL.role], id, restarts: restartCount, anonymousMiB }];
  });
}

async function sampleOf(at: E2eTest, isProbed: IsProbed): Promise<Sample> {
  const pods: Pod[] = [...(await at.list('pod')), ...(await e2eTestIn(NAMESPACE).list('pod'))];
  const memoryOf = await containerMemory();
  const containers = pods.flatMap((pod) =>
    containersOf(pod, memoryOf).map(async (one) =>
      one.program !== 'mysqld' && isProbed(one.program)
        ? { ...one, probe: await probePod(pod.metadata?.namespace ?? '', one.pod) }
        : one,
    ),
  );
  return {
    at: Date.now(),
    containers: await Promise.all(containers),
    oomKilled: pods.flatMap(endedByOom),
  };
}

/**
 * Yields memory samples until `signal` aborts, and then one more. A sample that fails is skipped, so that a
 * slow API server does not fail the run.
 */
export async function* samplesOf(
  at: E2eTest,
  isProbed: IsProbed,
  signal: AbortSignal,
  tell: (text: string) => void,
): AsyncGenerator<Sample> {
  for (let isLast = false; !isLast;) {
    isLast = signal.aborted;
    const sample = await sampleOf(at, isProbed).catch(
      (error: unknown) => void tell(`  no sample: ${messageOf(error)}`),
    );
    if (sample) yield sample;
    await pause(INTERVAL_MS, undefined, { signal }).catch(() => undefined);
  }
}
