/** Planned changes of the primary, as applications see them. A pool keeps a connection whose writes are refused. */
import assert from 'node:assert/strict';
import { type E2eTest, e2eTest } from '../support/e2e.ts';
import { kubectl } from '../support/kubectl.ts';
import { primaryOf, routesItself, switchTo } from '../support/members.ts';
import { memberNodes, onlyOn } from '../support/nodes.ts';
import { realMysql } from '../support/samples.ts';
import { APP, clientsOf, POOLS } from './clients.ts';

const ROUNDS = Number(process.env.ROUNDS ?? 1);
const OWN_ACCOUNT = { serviceAccountName: 'own' };
const TERMS = { minutes: 10 + 4 * ROUNDS };

const ready = (at: E2eTest, status: boolean) =>
  at.kubectl('wait', 'mysql/m', `--for=condition=Ready=${status}`, '--timeout=290s');

async function rounds(
  at: E2eTest,
  what: string,
  change: (primary: string, round: number) => Promise<unknown>,
) {
  await using _ = await onlyOn(await memberNodes());
  await at.apply(
    { apiVersion: 'v1', kind: 'ServiceAccount', metadata: { name: 'own' } },
    realMysql('m', { ...APP, podTemplate: OWN_ACCOUNT }),
  );
  await at.until('m', 'Healthy', 240);
  await routesItself(at, 'm');
  using clients = await clientsOf(at, ['plain', ...POOLS]);
  for (let round = 0; round < ROUNDS; round += 1) {
    const old = await primaryOf(at, 'm');
    await clients.across(what, async () => {
      await change(old, round);
      await ready(at, true);
    });
    await at.until('m', 'Healthy', 240);
    assert.notEqual(await primaryOf(at, 'm'), old);
  }
  await clients.conclude();
}

e2eTest(
  'pool-switchover: default pools write again after a switchover, and lose no row',
  (at) => rounds(at, 'switchover', (old) => switchTo(at, 'm', (Number(old.at(-1)) + 1) % 3)),
  TERMS,
);

e2eTest(
  'pool-drain: and after the node of the primary is drained',
  (at) =>
    rounds(at, 'drain', async (old) => {
      const { nodeName } = (await at.get('pod', old)).spec;
      const member = `--pod-selector=statefulset.kubernetes.io/pod-name=${old}`;
      // its successor waits for the node, as one with a local volume does
      await using _ = await onlyOn([nodeName]);
      await Promise.all([ready(at, false), kubectl('drain', nodeName, '--delete-emptydir-data', member)]);
    }),
  TERMS,
);

e2eTest(
  'pool-rollout: and after a rolling update',
  (at) =>
    rounds(at, 'rolling update', async (_, round) => {
      await at.apply(
        realMysql('m', { ...APP, podTemplate: { ...OWN_ACCOUNT, annotations: { round: `${round}` } } }),
      );
      await ready(at, false);
    }),
  TERMS,
);
