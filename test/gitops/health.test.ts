/** What Flux and Argo CD make of a Mysql, at each change of it. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parse } from 'yaml';
import { conditionOf, type Mysql } from '../../src/api/mysql.ts';
import { goBuild } from '../support/go.ts';
import { requires } from '../support/requires.ts';
import { aStage } from '../support/stage.ts';

const { data } = parse(readFileSync(new URL('../../knative/argocd/health.yaml', import.meta.url), 'utf8'));
const SCRIPT: string = data['resource.customizations.health.example.com_Mysql'];

test('a Mysql is healthy to kstatus and to Argo CD only while its present spec is Ready', {
  skip: requires('go', 'version'),
}, async () => {
  const program = await goBuild(new URL('health', import.meta.url), 'gitops-health');
  const healthOf = (all: readonly object[]) =>
    execFileSync(program, [SCRIPT], {
      input: all.map((one) => JSON.stringify(one)).join('\n'),
      encoding: 'utf8',
    })
      .trim()
      .split('\n');
  await using stage = await aStage();
  const versions: Mysql[] = [];
  stage.cluster.api.onChange(({ stored: { object } }) => {
    if (object.kind === 'Mysql') versions.push(object as unknown as Mysql);
  });

  for (const [spec, end] of [
    [{}, 'Current Healthy'],
    [{ image: 'mysql:8.4.5' }, 'Current Healthy'],
    [{ image: 'mysql:8.4.5', config: { server_id: 1 } }, 'InProgress Degraded'],
    [{ image: 'mysql:8.4.5', paused: true }, 'InProgress Suspended'],
    [{ image: 'mysql:8.4.5', size: 0 }, 'Current Healthy'],
  ] as const) {
    versions.length = 0;
    stage.apply(spec);
    await stage.converged();
    const isReady = ({ metadata, status }: Mysql) =>
      status?.observedGeneration === metadata.generation && conditionOf(status, 'Ready')?.status === 'True';
    const expected = versions.map((one, index) =>
      isReady(one) || index === versions.length - 1 ? end : 'InProgress Progressing',
    );
    assert.equal(expected[0], 'InProgress Progressing');
    assert.deepEqual(healthOf(versions), expected, JSON.stringify(spec));
  }

  // why the CRD gives the status a default
  assert.deepEqual(healthOf([{ ...versions[0], status: undefined }]), ['Current Progressing']);
});
