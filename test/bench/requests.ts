/** Counts the requests to the API server for one reconcile, for a new Mysql and for a failover. */
import { refKey } from '../../src/api/object-names-labels-and-ports.ts';
import { notify } from '../integration/function/server.ts';
import { aWorld, mysqlYaml } from '../integration/function/world.ts';

export interface Asked {
  readonly reconciles: number;
  readonly requests: number;
  readonly writes: number;
}

export interface RequestCounts {
  readonly noop: Asked;
  readonly create: Asked;
  readonly failover: Asked;
}

export async function countRequests(): Promise<RequestCounts> {
  await using world = await aWorld();
  const key = refKey({ namespace: 'default', name: 'bench' });
  const since = () => ({ reconciles: world.reconciles.length, requests: world.requests.length });
  const asked = (from: ReturnType<typeof since>): Asked => ({
    reconciles: world.reconciles.length - from.reconciles,
    requests: world.requests.length - from.requests,
    writes: world.requests.slice(from.requests).filter(({ method }) => method !== 'GET').length,
  });
  const settle = async () => {
    for (;;) {
      await world.post(notify(key));
      const last = world.reconciles.at(-1)?.result;
      if (last?.state === 'Healthy' && last.writes === 0 && !last.again) return;
    }
  };
  const fresh = since();
  world.cluster.applyYaml(mysqlYaml('bench'));
  await settle();
  const create = asked(fresh);

  const quiet = since();
  await world.post(notify(key));
  const noop = asked(quiet);

  const before = since();
  const primary = world.cluster.model
    .clusterOf('default', 'bench')
    .find((server) => server.role === 'PRIMARY');
  if (primary) world.cluster.model.kill(primary);
  await world.post(notify(key));
  await settle();
  return { noop, create, failover: asked(before) };
}
