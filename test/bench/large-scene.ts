/** Gives the Mysql `m` much data, and runs the routine operations that the benchmarks measure on it. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { conditionOf, type Mysql } from '../../src/api/mysql.ts';
import { clientPod } from '../e2e/support/client-pod.ts';
import type { E2eTest } from '../e2e/support/e2e.ts';
import { kubectlLines, pollCluster } from '../e2e/support/kubectl.ts';
import { inMember, local, podsOf } from '../e2e/support/members.ts';
import type { LargeClient } from './large-clients.ts';
import { isWhole, memberPods, patch } from './pairs/mysql.ts';

export type Tell = (text: string) => void;

export interface RunningClient extends Disposable {
  /** The time of each answer that the client has had, in milliseconds since 1970. */
  readonly times: readonly number[];
  readonly ended: Promise<void>;
}

/** Creates the pod for the clients of large-clients.ts, and returns a function that starts one. */
export async function largeClients(at: E2eTest) {
  const program = join(import.meta.dirname, 'large-clients.ts');
  const run = await clientPod(at, program, { name: 'large', secret: 'm-app' });
  return (client: LargeClient, amount: number): RunningClient => {
    const times: number[] = [];
    const args = ['-n', at.namespace, ...run, client, `${amount}`];
    const { ended, stop } = kubectlLines(args, (line) => times.push(Number(line)));
    return { times, ended, [Symbol.dispose]: stop };
  };
}

/** Returns the MB of the member's tables. */
export const megabytesOn = async (at: E2eTest, pod: string): Promise<number> =>
  Number(
    await local(
      at,
      pod,
      'SELECT SUM(FILE_SIZE) DIV 1e6 FROM information_schema.INNODB_TABLESPACES WHERE NAME LIKE "orders/%"',
    ),
  );

/** Fills the Mysql, and purges the binary logs that this has written, as an old database has long done. */
export async function withData(at: E2eTest, megabytes: number, tell: Tell) {
  const start = await largeClients(at);
  await start('fill', megabytes).ended;
  const { spec, status } = await at.get('mysql', 'm');
  const held = await megabytesOn(at, status.primary);
  assert.ok(held >= 0.95 * megabytes, `only ${held} MB were written`);
  await assertSameTables(at, spec.size, 'counters');
  for (const pod of podsOf('m', spec.size)) {
    const logs = await local(at, pod, 'FLUSH LOCAL BINARY LOGS; SHOW BINARY LOGS');
    await local(at, pod, `PURGE BINARY LOGS TO '${logs.trim().split('\n').at(-1)?.split('\t')[0]}'`);
  }
  tell(`the tables have ${held} MB`);
  return start;
}

/** Runs a statement on a member like `local`, but without its timeout of 20 s. */
export const slowQuery = (at: E2eTest, pod: string, statement: string): Promise<string> =>
  inMember(
    at,
    pod,
    'mysql --no-defaults --socket=/var/run/mysqld/mysqld.sock --user=mysql -NBe "$1"',
    statement,
  );

/** Waits until the members have the same transactions, and throws unless these tables are equal then. */
export async function assertSameTables(at: E2eTest, size: number, ...tables: string[]): Promise<void> {
  const onAll = async (statement: string) =>
    new Set(await Promise.all(podsOf('m', size).map((pod) => slowQuery(at, pod, statement))));
  await pollCluster(
    'the members have the same transactions',
    600,
    async () => (await onAll('SELECT @@gtid_executed')).size === 1,
  );
  const checksums = await onAll(`CHECKSUM TABLE ${tables.map((table) => `orders.${table}`)}`);
  assert.equal(checksums.size, 1, `the members differ: ${[...checksums]}`);
}

/** Polls the Mysql until it is whole and `isDone`, and tells each new message of its Ready condition. */
export async function follow(
  at: E2eTest,
  tell: Tell,
  isDone: (mysql: Mysql) => Promise<boolean> = async () => true,
  name = 'm',
): Promise<void> {
  const began = Date.now();
  let last: string | undefined;
  await pollCluster('the operation has ended', 3_600, async () => {
    const mysql: Mysql = await at.get('mysql', name);
    const ready = conditionOf(mysql.status, 'Ready');
    if (ready?.message !== last)
      tell(`${Math.round((Date.now() - began) / 1_000)} s: ${ready?.reason}: ${ready?.message}`);
    last = ready?.message;
    return (await isDone(mysql)) && (name === 'm' ? isWhole(at, mysql) : ready?.reason === 'Healthy');
  });
}

const podIds = async (at: E2eTest): Promise<string[]> =>
  (await memberPods(at)).map(({ metadata }) => metadata.uid);

/** Replaces all pods by a rolling update. */
export async function rollOut(at: E2eTest, tell: Tell): Promise<void> {
  const old = await podIds(at);
  await patch(at, { podTemplate: { env: [{ name: 'ROLLOUT', value: `${Date.now()}` }] } });
  await follow(at, tell, async ({ status }) => {
    if (conditionOf(status, 'Ready')?.reason !== 'Healthy') return false;
    return (await podIds(at)).every((id) => !old.includes(id));
  });
}

/** Deletes a member's volume and its pod. */
export async function loseVolume(at: E2eTest, pod: string): Promise<void> {
  await at.kubectl('delete', 'pvc', `data-${pod}`, '--wait=false');
  await at.kubectl('delete', 'pod', pod);
}
