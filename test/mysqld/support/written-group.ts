/**
 * Runs a group of three real servers whose agents can reach the Kubernetes API, under clients that write to
 * the pod with the primary label. The tests of members that are ill but not dead share it.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Connection } from 'mysql2/promise';
import type { MysqlSpec } from '../../../src/api/mysql.ts';
import { withTimeout } from '../../../src/util/with-timeout.ts';
import { eventually, eventuallyPasses } from '../../support/eventually.ts';
import { PAIR } from '../../support/pair.ts';
import { REF } from '../../support/stage.ts';
import { answers, Machine } from './group.ts';
import { type Operator, operatorOf } from './operator.ts';
import type { Pod } from './pod.ts';

const CLIENT_TIMEOUT_MS = 3_000;
/** Each client pauses between its writes, so that their rate depends little on the machine's speed. */
const CLIENT_PAUSE_MS = 50;

export interface WrittenGroupOptions {
  readonly spec?: Partial<MysqlSpec>;
  /** Lines of my.cnf for every member. */
  readonly settings?: readonly string[];
  readonly clients?: number;
  /** Called with each pod before its first start. */
  readonly prepare?: (pod: Pod) => unknown;
}

export class WrittenGroup {
  readonly pods: readonly [Pod, Pod, Pod];
  readonly operator: Operator;
  /** The ids of the acknowledged rows, each with the time of its commit. */
  readonly #acknowledged = new Map<number, number>();
  #lastId = 0;
  #isOver = false;

  private constructor(pods: readonly [Pod, Pod, Pod]) {
    this.pods = pods;
    this.operator = operatorOf(pods);
  }

  /** Starts the group and its clients. `cleanup` ends them, also if the start fails. */
  static async start(
    cleanup: AsyncDisposableStack,
    { spec = {}, settings = [], clients = 1, prepare }: WrittenGroupOptions,
  ): Promise<WrittenGroup> {
    const machine = cleanup.use(await Machine.create());
    machine.settings = settings;
    const group = new WrittenGroup([
      await machine.prepared(0),
      await machine.prepared(1),
      await machine.prepared(2),
    ]);
    const { pods, operator } = group;
    const api = createServer({ key: PAIR.key, cert: PAIR.certificate }, operator.serve);
    await once(api.listen(0, '127.0.0.1'), 'listening');
    cleanup.defer(() => void api.close());
    await writeFile(join(machine.folder, 'token'), 'the-token');
    await writeFile(join(machine.folder, 'ca.crt'), PAIR.authority);
    for (const pod of pods) {
      await writeFile(join(pod.folder, 'config', 'member-routing'), 'on');
      await writeFile(join(pod.folder, 'config', 'replication'), JSON.stringify(spec.replication ?? {}));
      pod.variables = {
        POD_NAMESPACE: REF.namespace,
        AGENT_TOKEN: machine.folder,
        KUBERNETES_SERVICE_HOST: '127.0.0.1',
        KUBERNETES_SERVICE_PORT: `${(api.address() as AddressInfo).port}`,
      };
      await prepare?.(pod);
      pod.start();
    }
    for (const pod of pods) await answers(pod, 120);
    operator.apply({}, spec);
    await operator.until('Healthy');
    await group.primary.sql('CREATE DATABASE shop', 'CREATE TABLE shop.orders (id INT PRIMARY KEY)');
    const writers = Array.from({ length: clients }, () => group.#write());
    cleanup.defer(async () => {
      group.#isOver = true;
      await Promise.all(writers);
    });
    await group.writesGoOn();
    return group;
  }

  /** The pod with the primary label. */
  get primary(): Pod {
    return this.operator.labelled() ?? assert.fail('no pod is labelled as the primary');
  }

  async #write(): Promise<void> {
    let connection: Promise<Connection> | undefined;
    const close = () => {
      connection?.then((open) => open.destroy()).catch(() => undefined);
      connection = undefined;
    };
    for (; !this.#isOver; await pause(CLIENT_PAUSE_MS)) {
      const id = ++this.#lastId;
      connection ??= this.operator.labelled()?.connect();
      const insert = connection?.then((open) => open.query(`INSERT INTO shop.orders VALUES (${id})`));
      const noted = insert?.then(() => this.#acknowledged.set(id, performance.now())).catch(() => undefined);
      if (!(await withTimeout(noted, CLIENT_TIMEOUT_MS, undefined))) close();
    }
    close();
  }

  /** Waits for 20 more acknowledged writes. */
  async writesGoOn(): Promise<void> {
    const { size } = this.#acknowledged;
    await eventually('writes go on', 90, async () => this.#acknowledged.size >= size + 20);
  }

  /** Returns the number of writes that are acknowledged in each of the next `seconds`, on average. */
  async rateDuring(seconds: number): Promise<number> {
    const { size } = this.#acknowledged;
    await pause(seconds * 1_000);
    return (this.#acknowledged.size - size) / seconds;
  }

  /** Describes the longest time without an acknowledged write since `began`. */
  longestWaitSince(began: number): string {
    const times = [began, ...[...this.#acknowledged.values()].filter((at) => at > began)];
    const waits = times.slice(1).map((at, index) => at - (times[index] ?? at));
    return `${(Math.max(...waits) / 1_000).toFixed(1)} s without writes`;
  }

  async assertNoRowIsLost(): Promise<void> {
    const ids = [...this.#acknowledged.keys()];
    for (const pod of this.pods)
      await eventuallyPasses(`${pod.member.name} has every acknowledged row`, 60, async () => {
        const found = new Set((await pod.sql('SELECT id FROM shop.orders')).map(({ id }) => id));
        assert.deepEqual(
          ids.filter((id) => !found.has(id)),
          [],
        );
      });
  }

  /** Reconciles until `check` passes for the result. */
  async reconcileUntil(
    what: string,
    check: (result: { state?: string; message: string }) => void,
    seconds = 120,
  ): Promise<void> {
    const ports = this.operator.ports();
    await eventuallyPasses(what, seconds, async () => {
      await pause(500);
      check(await this.operator.reconcile(ports));
    });
  }

  /** Reconciles until the status shows these states of the members' volumes. */
  showsDisks(...disks: readonly (string | undefined)[]): Promise<void> {
    return this.reconcileUntil('the status shows the volumes', () =>
      assert.deepEqual(
        this.operator.status()?.members?.map(({ disk }) => disk),
        disks,
      ),
    );
  }
}
