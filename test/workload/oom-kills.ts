/** OOM kills as the kernel and the kubelet count them. The operator's status is not asked. */
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import type { E2eTest } from '../e2e/support/e2e.ts';
import { inMember } from '../e2e/support/members.ts';

/** CGROUP is set only for local processes. */
const COUNTERS = `cd "\${CGROUP:-/sys/fs/cgroup}"
if [ -e memory.events ]; then cat memory.events; else cat memory/memory.oom_control; fi`;

const nameOf = ({ metadata }: Pod, container: string, id = ''): string =>
  `${metadata?.name}/${container} ${id.slice(-8)}`.trim();

/** The counter goes with its container, so one that has ended counts once. */
export const endedByOom = (pod: Pod): string[] =>
  (pod.status?.containerStatuses ?? []).flatMap(({ name, state, lastState }) =>
    [state?.terminated, lastState?.terminated].flatMap((end) =>
      end && [end.reason, end.message].includes('OOMKilled') ? nameOf(pod, name, end.containerID) : [],
    ),
  );

/** In the server's container, where mysqld restarts in place. Undefined if that does not run. */
export async function oomKillsIn(
  at: E2eTest,
  pod: Pod,
): Promise<[container: string, count: number] | undefined> {
  const container = pod.status?.containerStatuses?.find(({ name }) => name === 'mysqld');
  if (!container?.state?.running) return undefined;
  const count = /^oom_kill (\d+)$/m.exec(await inMember(at, pod.metadata?.name ?? '', COUNTERS))?.[1];
  if (!count) throw new Error('this kernel does not count OOM kills');
  return [nameOf(pod, container.name, container.containerID), Number(count)];
}
