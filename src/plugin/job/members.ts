/** Finds the members of a Mysql, and the addresses at which a Job of the plugin reaches them. */
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import type { Live } from '../../api/kubernetes-object.ts';
import type { Mysql } from '../../api/mysql.ts';
import { LABEL, podHost, podName, SQL_PORT } from '../../api/object-names-labels-and-ports.ts';
import type { Kubectl } from '../client/kubectl.ts';

export const listMembers = (kubectl: Kubectl, name: string): Promise<readonly Live<Pod>[]> =>
  kubectl.list('pods', `--selector=${LABEL.cluster}=${name},!${LABEL.doorbell}`);

/**
 * Lists the members by their own DNS names. The headless Service also leads to the doorbell, so it would wake
 * a Mysql that has fallen asleep while the Job was starting.
 */
export function addressesOf({ metadata, spec }: Mysql, members: readonly Live<Pod>[]): string {
  const wanted = Array.from({ length: spec.size }, (_, ordinal) => podName(metadata.name, ordinal));
  const names = new Set([...wanted, ...members.map((pod) => pod.metadata.name)]);
  return [...names].map((pod) => `${podHost(metadata, pod)}:${SQL_PORT}`).join();
}
