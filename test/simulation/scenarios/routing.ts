/** The second writer of the role labels: elected primaries that do what src/mysql/scripts/route.sh does, with patches that may be long on their way. */
import { ANNOTATION, LABEL } from '../../../src/api/names.ts';
import { nameOf, namespaceOf, textAt } from '../../../src/dev/fakes/kubernetes/index.ts';
import type { Server } from '../../../src/dev/fakes/mysql/index.ts';
import type { Random } from '../../support/random.ts';
import type { Perturbation, World } from './world.ts';

/** Milliseconds. The longest outlasts the next election. */
const DELAYS = [0, 0, 10, 100, 600, 2_000, 12_000];
const MOST_TRIES = 20;

export function routedByMembers(random: Random): Perturbation {
  const wasSecondary = new Set<Server>();
  /** By pod: the newest claim that has reached it. */
  const reached = new Map<string, number>();
  let claims = 0;

  /** False: a pod had changed. */
  async function claim(server: Server, world: World): Promise<boolean> {
    const { api } = world.cluster;
    const { namespace, view } = server;
    const kind = api.kindOf('v1', 'Pod');
    const pods = api
      .list(kind, namespace)
      .filter((pod) => textAt(pod, 'metadata', 'labels', LABEL.cluster) === server.cluster);
    const online = view?.members.filter(({ state }) => state === 'ONLINE').map(({ pod }) => pod) ?? [];
    const number = ++claims;
    let isDone = true;
    for (const pod of pods) {
      await world.time.sleep(random.pick(DELAYS));
      const name = nameOf(pod);
      const serves = online.includes(name) && textAt(pod, 'metadata', 'labels', LABEL.role);
      const role = name === server.pod ? 'primary' : serves ? 'secondary' : null;
      const metadata = {
        resourceVersion: textAt(pod, 'metadata', 'resourceVersion') ?? '',
        annotations: { [ANNOTATION.routedBy]: `${server.pod}/${number}` },
        labels: {
          [LABEL.role]: role,
          [LABEL.reads]: role === 'secondary' || (role && online.length === 1) ? 'true' : null,
        },
      };
      try {
        api.patch(kind, namespace, name, 'merge', { metadata }, { manager: 'mysql-agent' });
      } catch {
        isDone = false;
        continue;
      }
      world.trace(`!!    ${server.pod} labels ${name} as ${role}`);
      const key = `${namespace}/${name}`;
      if (number < (reached.get(key) ?? 0))
        world.violations.push(`${server.pod} relabelled ${name} after its successor`);
      reached.set(key, number);
    }
    return isDone;
  }

  async function route(server: Server, world: World): Promise<void> {
    for (let tries = 0; tries < MOST_TRIES; tries += 1) {
      await world.time.sleep(random.pick(DELAYS));
      if (!server.believesWritable || (server.hasMajority && (await claim(server, world)))) return;
    }
  }

  return {
    start(world) {
      const { model } = world.cluster;
      const look = (server: Server) => {
        if (server.role === 'SECONDARY') wasSecondary.add(server);
        else if (wasSecondary.delete(server) && server.role === 'PRIMARY') void route(server, world);
      };
      for (const mysql of world.mysqls()) model.clusterOf(namespaceOf(mysql), nameOf(mysql)).forEach(look);
      model.onChange(({ namespace, cluster }) => model.clusterOf(namespace, cluster).forEach(look));
    },
  };
}
