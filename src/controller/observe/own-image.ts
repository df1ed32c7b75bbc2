/**
 * Looks up the image from which this process runs. The Jobs use the same image, so they always have the
 * operator's version.
 */

import { FIELD_MANAGER, LABEL } from '../../api/object-names-labels-and-ports.ts';
import type { Cluster } from '../../kubernetes/client-interface.ts';

interface OwnPod {
  readonly namespace: string;
  readonly pod: string;
}

/**
 * Returns a function that looks up the operator's image and caches it. A failed lookup gives undefined, so
 * that it holds up no reconcile, and is retried on the next call.
 */
export function ownImageFrom(cluster: Cluster, { namespace, pod }: OwnPod) {
  let known: string | undefined;
  return async (signal: AbortSignal): Promise<string | undefined> => {
    known ??= await find(signal).catch(() => undefined);
    return known;
  };

  async function find(signal: AbortSignal): Promise<string | undefined> {
    const ours = await cluster.list('Pod', namespace, { [LABEL.name]: FIELD_MANAGER }, signal);
    const own = ours.find(({ metadata }) => metadata.name === pod);
    // Find our container among those that Knative and service meshes add. Knative calls it user-container if
    // the manifest gives no name.
    return own?.spec?.containers.find(({ name }) => name === 'function' || name === 'user-container')?.image;
  }
}
