/**
 * Defines the scenarios in which members are lost, the user sets accept-data-loss when the status suggests
 * it, and the members return.
 */
import { ANNOTATION, claimName, podName } from '../../../src/api/object-names-labels-and-ports.ts';
import { DB } from '../scenarios/workloads.ts';
import type { Feature, Workload } from './feature.ts';
import type { Run } from './run.ts';
import { conditionIn, mysqlIn, SECOND, serversIn } from './site.ts';

const SURVIVOR = podName(DB.name, 0);

/**
 * Returns the members that the Ready message tells the user to name in `annotation` (accept-data-loss or
 * rebuild). Returns none if the Mysql already has that annotation.
 */
function offered({ world }: Run, annotation: string): string[] {
  if (mysqlIn(world)?.metadata.annotations?.[annotation] !== undefined) return [];
  const { message = '' } = conditionIn(world, 'Ready') ?? {};
  return new RegExp(`${annotation}(?:: |=)([\\w,-]+)`).exec(message)?.[1]?.split(',') ?? [];
}

interface Circumstances {
  /** If true, the lost members keep running as a group behind a network partition. Otherwise they crash. */
  readonly keepGroup?: boolean;
  /** If true, the lost members have acknowledged writes that the surviving member lacks. */
  readonly areAhead?: boolean;
}

/**
 * Returns scenario steps that cut off all members except pod 0, and later reconnect them. If the Mysql has
 * only one member, its volume is deleted instead.
 */
const losing =
  ({ keepGroup, areAhead }: Circumstances) =>
  (): Workload => {
    const lost = new Set<string>();
    const declaredLost = new Set<string>();
    let isAway = false;

    function cutOff({ world }: Run): void {
      const { model } = world.cluster;
      const servers = serversIn(world).filter(
        ({ pod, partitioned }) => isAway && lost.has(pod) && !partitioned,
      );
      model.partition(servers);
      if (!keepGroup) for (const server of servers) model.kill(server);
    }

    /**
     * Acts as the user: sets accept-data-loss or rebuild, or deletes a volume, when the status suggests it,
     * but only for members that were really lost.
     */
    function answer(run: Run): void {
      const names = offered(run, ANNOTATION.acceptDataLoss);
      if (names.length > 0 && names.every((name) => lost.has(name))) {
        const others = serversIn(run.world).filter(({ pod }) => !names.includes(pod));
        const rows = new Set(others.flatMap(({ volume }) => Object.values(volume.rows ?? {})));
        run.client.keepOnly(({ row }) => rows.has(row));
        for (const name of names) declaredLost.add(name);
        run.annotate(ANNOTATION.acceptDataLoss, names.join());
      }
      const [errant = ''] = offered(run, ANNOTATION.rebuild);
      if (declaredLost.has(errant)) run.annotate(ANNOTATION.rebuild, errant);
      replaceVolume(run);
    }

    /**
     * Follows the advice for a lost member that cannot clone, because it runs another version than the group.
     */
    function replaceVolume(run: Run): void {
      const { message = '' } = conditionIn(run.world, 'Ready') ?? {};
      const [, claim = '', pod = ''] =
        /delete the volume claim (\S+) and the pod ([\w-]+)/.exec(message) ?? [];
      if (!declaredLost.delete(pod)) return;
      run.act(`${claim} and ${pod} are deleted`);
      run.world.delete('v1', 'PersistentVolumeClaim', { ...DB, name: claim });
      run.world.delete('v1', 'Pod', { ...DB, name: pod });
    }

    async function loseOthers(run: Run): Promise<void> {
      const { model } = run.world.cluster;
      for (let ordinal = 1; ordinal < run.size; ordinal += 1) lost.add(podName(DB.name, ordinal));
      const behind = areAhead ? run.world.server(DB, 0) : undefined;
      if (behind) {
        model.cut(behind);
        await run.wait(15 * SECOND);
        run.act('the others are cut off');
      }
      isAway = true;
      cutOff(run);
      if (behind) model.heal(behind);
      // Cut the lost members off again at every simulation step, so that one that is not running now is cut
      // off as soon as it starts.
      run.reactions.add(() => cutOff(run));
    }

    function loseVolume({ world, client }: Run): void {
      lost.add(SURVIVOR);
      client.keepOnly(() => false);
      world.delete('v1', 'PersistentVolumeClaim', { ...DB, name: claimName(DB.name, 0) });
      world.delete('v1', 'Pod', { ...DB, name: SURVIVOR }, 0);
    }

    return {
      begin: async (run) => {
        if (run.size > 1) await loseOthers(run);
        else loseVolume(run);
        run.reactions.add(() => answer(run));
      },
      end: ({ world }) => {
        isAway = false;
        world.cluster.model.healPartition(DB.namespace, DB.name);
      },
    };
  };

export const loss: Feature = {
  name: 'loss',
  shows: 'FullOutage',
  plain: losing({}),
  troubles: {
    'own-group': losing({ keepGroup: true }),
    'own-writes': losing({ keepGroup: true, areAhead: true }),
  },
};
