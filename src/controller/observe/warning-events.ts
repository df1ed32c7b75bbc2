/**
 * Reads the problems that appear only in Kubernetes Events: why a StatefulSet cannot create its pods (a quota
 * or admission control), and why a scheduled pod does not start (a volume that another node still holds, or a
 * missing Secret).
 */
import type { StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import type { Cluster, Kind, Live } from '../../kubernetes/client-interface.ts';

/**
 * How long a pod may be Pending on its node before its Events are read. Until then, the kubelet's warnings
 * are often transient.
 */
const SLOW_START_MS = 10_000;

/**
 * Returns the message of each object's newest Event by UID, if that Event is a Warning. Events are read only
 * for objects that seem stuck.
 */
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
  now.getTime() - Date.parse(status.startTime ?? '') >= SLOW_START_MS;
