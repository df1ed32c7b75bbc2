import { KubernetesClient } from '../../kubernetes/client.ts';
import { sender } from '../../kubernetes/request.ts';

/** The operator's own client, for an API server without authentication. */
export const clientOf = (url: string, clock = () => new Date()): KubernetesClient =>
  new KubernetesClient({
    send: sender({ server: new URL(url), options: async () => ({}) }),
    clock,
    instance: 'embedded',
  });
