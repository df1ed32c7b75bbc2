/**
 * Trouble that stands in no status, only in Events: why a StatefulSet cannot make its pods (quota, admission), and why a pod that has a
 * node does not start there (a volume that another node still holds, a Secret that does not exist).
 */
import type { StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import type { Cluster, Kind, Live } from '../../kubernetes/cluster.ts';

/** Milliseconds. A pod that is Pending for longer on its node is held up. Before that, the kubelet warns of things that pass by themselves. */
const SLOW_START = 10_000;

/** By uid, the message of the newest Event when it is a Warning. The API server is asked only about objects that seem held up. */
export async function warningsOf(
  statefulSet: Live<StatefulSet> | undefined,
  pods: readonly Live<Pod>[],
  jobPods: readonly Live<Pod>[],
  cluster: Cluster,
  now: Date,
  signal: AbortSignal,
): Promise<Readonly<Record<string, string>>> {
  const newest = async (kind: Kind, { metadata }: Live): Promise<[string, string][]> => {
    const { namespace, name, uid } = metadata;
    const events = await cluster.events(kind, namespace, name, signal);
    const last = events.findLast((event) => event.involvedObject.uid === uid);
    return last?.type === 'Warning' && last.message ? [[uid, last.message]] : [];
  };
  const lacksPods = pods.length < (statefulSet?.spec?.replicas ?? 0);
  const found = await Promise.all([
    ...(statefulSet && lacksPods ? [newest('StatefulSet', statefulSet)] : []),
    ...[...pods, ...jobPods].filter((pod) => isHeldUp(pod, now)).map((pod) => newest('Pod', pod)),
  ]);
  return Object.fromEntries(found.flat());
}

const isHeldUp = ({ metadata, status }: Live<Pod>, now: Date): boolean =>
  status?.phase === 'Pending' &&
  !metadata.deletionTimestamp &&
  now.getTime() - Date.parse(status.startTime ?? '') >= SLOW_START;
