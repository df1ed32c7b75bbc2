/** Creates a Kubernetes client for the embedded cluster's API server. */

import { KubernetesClient } from '../../kubernetes/client.ts';
import { sender } from '../../kubernetes/request.ts';

/** Returns the operator's real Kubernetes client, configured for an API server without authentication. */
export const clientOf = (url: string, clock = () => new Date()): KubernetesClient =>
  new KubernetesClient({
    send: sender({ server: new URL(url), options: async () => ({}) }),
    clock,
    instance: 'embedded',
  });
