/** A planned change of the primary, as connection pools see it. They keep a connection whose writes are refused. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { build } from 'esbuild';
import { spreadOf } from '../../support/spread.ts';
import { eventually, kubectlLines, kubectlWith } from '../support/kubectl.ts';
import { local, primaryOf } from '../support/members.ts';
import { suite } from '../support/names.ts';
import { realMysql } from '../support/samples.ts';
import { type Story, story } from '../support/story.ts';

const ROUNDS = Number(process.env.ROUNDS ?? 1);
const POOLS = ['knex', 'sequelize'];
const SPEC = { databases: [{ name: 'orders' }], users: [{ name: 'app', owner: ['orders'] }] };

story(
  'pool: default pools write again after a switchover and after the primary is deleted, and lose no row',
  async (at) => {
    await at.apply(realMysql('m', SPEC));
    await at.until('m', 'Healthy', 240);
    const sql = async (statement: string) => local(at, await primaryOf(at, 'm'), statement);
    await eventually('the table is there', 60, () => sql('CREATE TABLE orders.written (id INT PRIMARY KEY)'));
    using pools = await poolsIn(at);
    await pools.write();
    const changes = {
      switchover: async (old: string) => {
        await at.apply(realMysql('m', { ...SPEC, primary: (Number(old.at(-1)) + 1) % 3 }));
        await at.until('m', 'Healthy', 120);
        await at.apply(realMysql('m', SPEC));
      },
      'deleted pod': (old: string) => at.kubectl('delete', 'pod', old),
    };
    for (const [name, change] of Object.entries(changes)) {
      const gaps: number[] = [];
      for (let round = 0; round < ROUNDS; round += 1) {
        const [from, old] = [pools.rows.length - 10, await primaryOf(at, 'm')];
        await change(old);
        await eventually('another primary', 60, async () => (await primaryOf(at, 'm')) !== old);
        await at.until('m', 'Healthy', 240);
        await pools.write();
        gaps.push(
          ...POOLS.map((pool) => longestGap(pools.rows.slice(from).filter((row) => row.pool === pool))),
        );
      }
      const { median, most } = spreadOf(gaps);
      console.log(`${name}: no writes for ${median.toFixed(1)} s (median), ${most.toFixed(1)} s at most`);
    }
    const acknowledged = [...pools.rows];
    const stored = new Set((await sql('SELECT id FROM orders.written')).split('\n'));
    assert.deepEqual(
      acknowledged.filter(({ id }) => !stored.has(id)),
      [],
    );
  },
  { minutes: 10 + 2 * ROUNDS },
);

const longestGap = (rows: readonly { time: number }[]): number =>
  Math.max(...rows.map(({ time }, index) => time - (rows[index - 1]?.time ?? time))) / 1_000;

/** Starts pools.ts in a pod with the function's image, which has Node. */
async function poolsIn(at: Story) {
  const { outputFiles } = await build({
    entryPoints: [join(import.meta.dirname, 'pools.ts')],
    bundle: true,
    write: false,
    platform: 'node',
    // the drivers of other databases
    external: [
      'pg',
      'pg-hstore',
      'pg-query-stream',
      'sqlite3',
      'better-sqlite3',
      'tedious',
      'oracledb',
      'mysql',
      'mariadb',
    ],
  });
  const node = '/usr/local/bin/node';
  await at.apply({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'pools' },
    spec: {
      terminationGracePeriodSeconds: 0,
      automountServiceAccountToken: false,
      containers: [
        {
          name: 'pools',
          image: suite().image,
          command: [node, '-e', 'setTimeout(() => {}, 3_600_000)'],
          envFrom: [{ secretRef: { name: 'm-app' } }],
          volumeMounts: [{ name: 'tmp', mountPath: '/tmp' }],
        },
      ],
      volumes: [{ name: 'tmp', emptyDir: {} }],
    },
  });
  await at.kubectl('wait', '--for=condition=Ready', 'pod/pools', '--timeout=60s');
  const exec = ['-n', at.namespace, 'exec', '-i', 'pools', '--', node];
  // too large for a ConfigMap
  await kubectlWith(
    outputFiles[0]?.text ?? '',
    ...exec,
    '-e',
    "process.stdin.pipe(fs.createWriteStream('/tmp/pools.cjs'))",
  );
  const rows: { pool: string; id: string; time: number }[] = [];
  const { stop } = kubectlLines([...exec, '/tmp/pools.cjs'], (line) => {
    const [pool = '', id = '', time] = line.split(' ');
    if (POOLS.includes(pool)) rows.push({ pool, id, time: Number(time) });
  });
  return {
    rows,
    /** Until each pool has written a hundred rows more. */
    write: (from = rows.length) =>
      eventually('each pool writes', 120, async () =>
        POOLS.every((pool) => rows.slice(from).filter((row) => row.pool === pool).length >= 100),
      ),
    [Symbol.dispose]: stop,
  };
}
