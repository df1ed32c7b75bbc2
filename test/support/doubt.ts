import { refKey } from '../../src/api/names.ts';
import { doubtAbout } from '../../src/controller/resync/converged.ts';
import { Summaries } from '../../src/controller/resync/summary.ts';
import { REF, type Stage } from './stage.ts';

/** Why the resync would post an event for the stage's Mysql. */
export function doubtOf(
  stage: Stage,
  agentBuild?: string,
  morePods: readonly object[] = [],
): string | undefined {
  const { api } = stage.cluster;
  const summaries = new Summaries();
  summaries.addStatefulSet(stage.live('StatefulSet'));
  for (const pod of [...api.list(api.kindOf('v1', 'Pod')), ...morePods]) summaries.addPod(pod as never);
  return doubtAbout(stage.live('Mysql'), summaries.get(refKey(REF)), stage.ports.clock(), agentBuild);
}
