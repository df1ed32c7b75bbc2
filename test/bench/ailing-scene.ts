/** Runs the Mysql `m` with a member on each of three nodes, under clients whose writes are counted. */
import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { APP, clientsOf } from '../e2e/faults/clients.ts';
import type { E2eTest } from '../e2e/support/e2e.ts';
import { pollCluster } from '../e2e/support/kubectl.ts';
import { local, primaryOf, routesItself } from '../e2e/support/members.ts';
import { memberNodes } from '../e2e/support/nodes.ts';
import { realMysql } from '../e2e/support/samples.ts';
import { isWhole, memberPods, placedOn } from './pairs/mysql.ts';
import { waitsOf } from './pairs/waits.ts';

export interface AilingOptions {
  readonly rounds: number;
  readonly minutes: number;
  readonly seed: string;
  readonly tell: (text: string) => void;
}

export interface Outcome {
  readonly figures: object;
  readonly missed: readonly string[];
}

export interface Placed {
  readonly pod: string;
  readonly node: string;
}

export async function createGroup(at: E2eTest, spec: object): Promise<void> {
  const podTemplate = placedOn(await memberNodes());
  await at.apply(realMysql('m', { ...APP, resources: { limits: { memory: '2Gi' } }, podTemplate, ...spec }));
  await at.until('m', 'Healthy', 600);
  await routesItself(at, 'm');
}

export const untilWhole = (at: E2eTest): Promise<true> =>
  pollCluster('the Mysql is whole', 400, async () => isWhole(at, await at.get('mysql', 'm')));

/** Returns the members, with the primary first. */
export async function membersOf(at: E2eTest): Promise<[Placed, Placed, Placed]> {
  const primary = await primaryOf(at, 'm');
  const [first, second, third] = (await memberPods(at))
    .map(({ metadata, spec }): Placed => ({ pod: metadata.name, node: spec.nodeName }))
    .sort((a, b) => Number(b.pod === primary) - Number(a.pod === primary));
  assert.ok(first && second && third, 'the Mysql has three members');
  return [first, second, third];
}

/** Lets flow control begin at a queue of 1,000 instead of 25,000, which these clients would not reach. */
export async function scaleFlowControl(at: E2eTest): Promise<void> {
  for (const { pod } of await membersOf(at))
    for (const stage of ['applier', 'certifier'])
      await local(at, pod, `SET PERSIST group_replication_flow_control_${stage}_threshold = 1000`);
}

/** The acknowledged writes of some clients. All times are in milliseconds since 1970. */
export interface Writes {
  rate(from: number, until: number): number;
  /** Waits, and returns the writes a second meanwhile. */
  rateDuring(seconds: number): Promise<number>;
  /** Waits for the next writes, and returns the longest time without one since `from`, in seconds. */
  longestWaitSince(from: number): Promise<number>;
}

/** Calls `work` while a client of test/e2e/faults/pools.ts writes. Throws if an acknowledged row is lost. */
export async function underWrites<Value>(
  at: E2eTest,
  client: string,
  work: (writes: Writes) => Promise<Value>,
): Promise<Value> {
  using clients = await clientsOf(at, [client]);
  const timesSince = (from: number) => clients.rows.map(({ time }) => time).filter((time) => time > from);
  const rate = (from: number, until: number) =>
    (1_000 * timesSince(from).filter((time) => time <= until).length) / (until - from);
  const result = await work({
    rate,
    async rateDuring(seconds) {
      const from = Date.now();
      await pause(seconds * 1_000);
      return rate(from, Date.now());
    },
    async longestWaitSince(from) {
      await clients.write();
      return waitsOf(timesSince(from), from).longestAfter;
    },
  });
  await at.kubectl('delete', 'pod', 'clients');
  await clients.conclude();
  await local(at, await primaryOf(at, 'm'), 'DROP TABLE orders.written');
  return result;
}
