/**
 * Measures on a real cluster how long a sink gets no events after the node of a source's active pod loses
 * power.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { clientPod } from '../../e2e/support/client-pod.ts';
import type { E2eTest } from '../../e2e/support/e2e.ts';
import { kubectl, kubectlLines, pollCluster } from '../../e2e/support/kubectl.ts';
import { nodeNames, onlyOn } from '../../e2e/support/nodes.ts';
import { realMysql } from '../../e2e/support/samples.ts';
import { power } from '../../e2e/support/tools.ts';
import { workloadOn } from '../../e2e/support/workload.ts';
import { PREPARED } from '../../support/sources.ts';

/** The sources by their names, with their numbers of pods. They lose their node together. */
const REPLICAS = { single: 1, pair: 2 };

export async function costOfLostNode(at: E2eTest, _rounds: number, tell: (text: string) => void) {
  const [first = '', second = assert.fail('this needs two nodes')] = await nodeNames();
  await using _ = await onlyOn([first]);
  await at.apply(realMysql('m', { size: 1, ...PREPARED }));
  await at.until('m', 'Healthy', 300);
  const application = await workloadOn(at, 'm');
  await application.start();
  using sinks = new DisposableStack();
  const activePod = async (name: string) =>
    JSON.parse((await at.get('configmap', `${name}.mysqlsource`)).data.report).pod;
  const arrivals: Record<string, number[]> = { single: [], pair: [] };
  await onlyOn([second]);
  for (const [name, replicas] of Object.entries(REPLICAS)) {
    const run = await clientPod(at, join(import.meta.dirname, '../endurance-sink.ts'), {
      name: `sink-${name}`,
    });
    sinks.defer(
      kubectlLines(['-n', at.namespace, ...run], () => arrivals[name]?.push(performance.now())).stop,
    );
    const uri = `http://${(await at.get('pod', `sink-${name}`)).status.podIP}:8080/`;
    const spec = { mysql: { name: 'm' }, tables: ['app.rows_'], replicas, sink: { uri } };
    await at.apply({ apiVersion: 'example.com/v1alpha1', kind: 'MysqlSource', metadata: { name }, spec });
    await at.kubectl('wait', `mysqlsource/${name}`, '--for=condition=Ready', '--timeout=180s');
  }
  // Move the pod that stands by to the first node.
  await onlyOn([first]);
  const active = await activePod('pair');
  for (const { metadata } of await at.list('pod', 'mysql.example.com/source=pair'))
    if (metadata.name !== active) await at.kubectl('delete', 'pod', metadata.name);
  await at.kubectl(
    'wait',
    'deployment/pair.mysqlsource',
    '--for=jsonpath={.status.readyReplicas}=2',
    '--timeout=120s',
  );

  tell(`${second} loses power`);
  await power.run('off', second);
  const lostAt = performance.now();
  try {
    const seconds: Record<string, number> = {};
    for (const [name, times] of Object.entries(arrivals)) {
      const next = await pollCluster(`${name} sends again`, 600, async () =>
        times.find((time) => time > lostAt + 1_000),
      );
      seconds[name] = (next - (times[times.indexOf(next) - 1] ?? lostAt)) / 1_000;
    }
    // An edit must reach the source although its old pod cannot end.
    await at.kubectl(
      'patch',
      'mysqlsource',
      'single',
      '--type=merge',
      '-p',
      '{"spec":{"delivery":{"concurrency":2}}}',
    );
    await pollCluster('the edited source is Ready', 300, async () => {
      const { metadata, status } = await at.get('mysqlsource', 'single');
      return status.observedGeneration === metadata.generation && status.conditions[0].status === 'True';
    });
    return seconds;
  } finally {
    await power.run('on', second);
    await kubectl('wait', `node/${second}`, '--for=condition=Ready', '--timeout=180s');
  }
}
