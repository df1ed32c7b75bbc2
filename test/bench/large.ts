/** Runs the benchmarks of large, busy databases. Slow volumes and clones stand in for most of the data. */
import { Misused } from '../../src/tools/script-cli-runner.ts';
import { ailingVolumes } from '../e2e/support/ailments.ts';
import { inLoggedNamespace } from '../e2e/support/logged-namespace.ts';
import { firstNode, onlyOn } from '../e2e/support/nodes.ts';
import { onNode } from '../e2e/support/tools.ts';
import type { AilingOptions, Outcome } from './ailing-scene.ts';
import { costsOfOperations } from './large-operations.ts';
import { catchUp, longClone } from './large-returns.ts';
import { warmRollout } from './large-rollout.ts';
import { assertFitForPairs, moveOperatorTo } from './pairs/run.ts';

export const LARGE_PARTS: readonly string[] = ['catch-up', 'long-clone', 'warm-rollout', 'tenfold'];

export async function playLarge(
  part: string,
  options: AilingOptions & { gigabytes: number },
): Promise<Outcome> {
  const { tell, gigabytes } = options;
  if (part !== 'tenfold') await assertFitForPairs(part);
  else if (onNode.missing) throw new Misused('--only tenfold needs CLUSTER_NODE (--help explains it)');
  const home = await firstNode();
  await using _cordons = await onlyOn([home]);
  await moveOperatorTo(home);
  if (part === 'tenfold') {
    const costsAt = (megabytes: number) =>
      inLoggedNamespace(tell, (at) => costsOfOperations(at, megabytes, tell));
    const tenth = await costsAt(gigabytes * 100);
    tell(JSON.stringify({ tenth }));
    return { figures: { tenth, whole: await costsAt(gigabytes * 1_000) }, missed: [] };
  }
  if (part === 'long-clone') return await inLoggedNamespace(tell, (at) => longClone(at, options));
  await using volumes = await ailingVolumes();
  const play = part === 'catch-up' ? catchUp : warmRollout;
  return await inLoggedNamespace(tell, (at) => play(at, volumes.storage, options));
}
