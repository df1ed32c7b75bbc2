/** What clients of spec.pooler see. sysbench and Java run on the first node, through CLUSTER_NODE. */
import assert from 'node:assert/strict';
import { join, resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import {
  burst,
  deployFunction,
  loadsOn,
  peakConnections,
  pooledMysql,
  sqlOn,
  untilPooled,
} from '../../e2e/faults/pooler/burst.ts';
import type { E2eTest } from '../../e2e/support/e2e.ts';
import { eventually, kubectlLines } from '../../e2e/support/kubectl.ts';
import { primaryOf, switchTo } from '../../e2e/support/members.ts';
import { onNode } from '../../e2e/support/tools.ts';
import { spreadOf } from '../../support/spread.ts';
import { transactionsIn, WORKLOADS } from '../../support/sysbench.ts';
import { TEST_TOOLS } from '../../support/tools.ts';

type Part = (at: E2eTest, rounds: number, tell: (text: string) => void) => Promise<object>;

const addressOf = async (at: E2eTest, service: string) => (await at.get('service', service)).spec.clusterIP;

async function throughput(at: E2eTest, uri: string, rounds: number) {
  const [direct, pooled] = [await addressOf(at, 'm'), await addressOf(at, 'm-pooler')];
  const login = ['--mysql-user=app', `--mysql-password=${new URL(uri).password}`, '--mysql-db=orders'];
  const sysbench = (host: string, ...args: string[]) =>
    onNode.run(
      'sysbench',
      `--mysql-host=${host}`,
      ...login,
      '--table-size=100000',
      '--rand-type=uniform',
      '--time=4',
      ...WORKLOADS.readWrite,
      ...args,
    );
  await sysbench(direct, 'prepare');
  const ratios = { auto: [] as number[], disable: [] as number[] };
  for (let round = 0; round < rounds; round += 1)
    for (const [mode, all] of Object.entries(ratios)) {
      const run = async (host: string) => transactionsIn(await sysbench(host, `--db-ps-mode=${mode}`, 'run'));
      all.push((await run(pooled)) / (await run(direct)));
    }
  return { prepared: spreadOf(ratios.auto), text: spreadOf(ratios.disable) };
}

const underLoad: Part = async (at, rounds, tell) => {
  await at.apply(pooledMysql('m'));
  const load = await loadsOn(at);
  const uri = await untilPooled(at, 'm');
  tell('sysbench');
  const ratio = await throughput(at, uri, rounds);
  tell('2,000 clients');
  await deployFunction(at, 20);
  const mostlyIdle = {
    ...(await load('mostlyIdle', uri, 2_000)),
    peakConnections: await peakConnections(at),
  };
  tell('a burst');
  await sqlOn(at, 'm', 'FLUSH LOCAL STATUS');
  return { ratio, mostlyIdle, burst: await burst(at, load, 20) };
};

const acrossChanges: Part = async (at, rounds, tell) => {
  await at.apply(pooledMysql('m', { size: 3 }));
  const load = await loadsOn(at);
  const uri = await untilPooled(at, 'm');
  const stored = async () =>
    new Set((await sqlOn(at, 'm', 'SELECT id FROM orders.visits')).split('\n').map(Number));
  const across = async (change: () => Promise<unknown>) => {
    const before = (await stored()).size;
    const running = load('across', uri);
    await eventually('the busy clients write', 60, async () => (await stored()).size > before + 70);
    await change();
    await at.until('m', 'Healthy', 240);
    // the former primary closes its sessions once more
    await pause(4_000);
    await load('stop');
    const { ids, ...result } = await running;
    assert.deepEqual([...new Set(ids).difference(await stored())], []);
    tell(JSON.stringify(result));
    return result;
  };
  const switchovers = [];
  for (let round = 0; round < rounds; round += 1)
    switchovers.push(
      await across(async () => switchTo(at, 'm', (await primaryOf(at, 'm')) === 'm-0' ? 1 : 0)),
    );
  const rollout = await across(async () => {
    await at.apply(pooledMysql('m', { size: 3, podTemplate: { annotations: { restarted: 'once' } } }));
    await at.until('m', 'RollingOut', 60);
  });
  return { switchovers, rollout };
};

/** Longer than the two minutes in which HikariCP pings its idle connections. */
const IDLE_SECONDS = 130;
const POOLS = ['knex', 'hikari', 'hikari-without-keepalive'];

const asleep: Part = async (at) => {
  await at.apply(...POOLS.map((name) => pooledMysql(name, { sleep: { afterIdle: '1h' } })));
  const load = await loadsOn(at);
  const uris = await Promise.all(POOLS.map((name) => untilPooled(at, name)));
  const jars = resolve(TEST_TOOLS, 'apps/hikari/*');
  const java = ['java', '-cp', jars, join(import.meta.dirname, 'IdlePool.java')];
  return Promise.all(
    POOLS.map(async (name, index) => {
      const uri = uris[index] ?? '';
      const url = `jdbc:mysql://${await addressOf(at, `${name}-pooler`)}/orders`;
      await at.apply(pooledMysql(name, { sleep: { afterIdle: '1m' } }));
      const [began, states]: [number, string[]] = [Date.now(), []];
      const state = '{.status.conditions[?(@.type=="Ready")].reason}{"\\n"}';
      const watch = kubectlLines(
        ['-n', at.namespace, 'get', 'mysql', name, '-w', `-ojsonpath=${state}`],
        (line) => {
          if (!states.at(-1)?.startsWith(line))
            states.push(`${line} at ${Math.round((Date.now() - began) / 1_000)} s`);
        },
      );
      const running =
        name === 'knex'
          ? load('idleKnex', uri, IDLE_SECONDS)
          : onNode.run(...java, url, 'app', new URL(uri).password, `${IDLE_SECONDS}`, name).then(JSON.parse);
      return { name, ...(await running.finally(watch.stop)), states };
    }),
  );
};

export const POOLER_PARTS = {
  'pooler-load': underLoad,
  'pooler-changes': acrossChanges,
  'pooler-sleep': asleep,
};
