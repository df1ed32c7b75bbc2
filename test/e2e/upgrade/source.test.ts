/**
 * Tests a running MysqlSource, the standing comparison and cascading foreign keys across an operator upgrade.
 * From MySQL 9.6, releases before 0.3.0 have left such keys to the SQL layer, where the members can diverge.
 */
import assert from 'node:assert/strict';
import { conditionOf } from '../../../src/api/mysql.ts';
import { LABEL } from '../../../src/api/object-names-labels-and-ports.ts';
import { RELEASED } from '../../support/release.ts';
import { noFalseDifference } from '../../workload/oracles.ts';
import { foundEqual } from '../support/comparison.ts';
import { type E2eTest, e2eTest } from '../support/e2e.ts';
import { functionOf, KNATIVE_SERVICE } from '../support/guide-function.ts';
import { pollCluster } from '../support/kubectl.ts';
import { local, podsOf } from '../support/members.ts';
import { suite } from '../support/names.ts';
import { install, resyncNow } from '../support/operator.ts';
import { realMysql } from '../support/samples.ts';
import { allSettled, installReleased, members, statusFields } from './takeover.ts';

const PREPARED = {
  config: { binlog_row_metadata: 'FULL' },
  users: [
    { name: 'event_source', grants: [{ level: '*.*', privileges: ['REPLICATION SLAVE', 'REFERENCES'] }] },
  ],
};
const SCHEMA = `CREATE DATABASE app; CREATE TABLE app.orders (id INT PRIMARY KEY, email TEXT);
CREATE TABLE app.items (id INT PRIMARY KEY, order_id INT,
  FOREIGN KEY (order_id) REFERENCES app.orders (id) ON DELETE CASCADE)`;
const SOURCE = {
  apiVersion: 'example.com/v1alpha1',
  kind: 'MysqlSource',
  metadata: { name: 'orders' },
  spec: {
    mysql: { name: 'shop' },
    tables: ['app.orders'],
    sink: { ref: { ...KNATIVE_SERVICE, name: 'send-receipt' } },
  },
};
const MAX_ORDERS_DURING_UPGRADE = 2_000;

/** Writes orders with one item each, and checks the receipts that the guide's function has printed. */
class Orders {
  readonly #at: E2eTest;
  /** The id of each inserted order, in turn. */
  readonly #inserted: number[] = [];
  #count = 0;

  constructor(at: E2eTest) {
    this.#at = at;
  }

  /**
   * Runs SQL on the pod that the Service selects. The status names no primary after a reconcile in which the
   * members answered too late, as can happen to a new reconciler on a busy node, while clients go on writing.
   */
  async sql(text: string): Promise<string> {
    const [primary, ...others] = await this.#at.list('pod', `${LABEL.role}=primary`);
    assert.ok(primary && others.length === 0, 'exactly one pod must have the label of the primary');
    return local(this.#at, primary.metadata.name, text);
  }

  async add(): Promise<void> {
    const id = ++this.#count;
    this.#inserted.push(id);
    await this.sql(
      `INSERT INTO app.orders VALUES (${id}, 'ann'); INSERT INTO app.items VALUES (${id}, ${id})`,
    );
  }

  /** Deletes and inserts an order by a REPLACE, whose cascade the SQL layer does not replicate correctly. */
  async replace(id: number): Promise<void> {
    this.#inserted.push(id);
    await this.sql(`REPLACE INTO app.orders VALUES (${id}, 'bob')`);
  }

  /** An event that comes again must have its earlier id, so it leaves no second line among distinct ones. */
  async assertOneReceiptEach(): Promise<void> {
    const selector = 'serving.knative.dev/service=send-receipt';
    const lines = await pollCluster('the function has the last order', 180, async () => {
      const log = await this.#at.kubectl('logs', '-l', selector, '-c', 'user-container', '--tail=-1');
      return log.includes(`order ${this.#count} `) && new Set(log.match(/^.*receipt for order.*$/gm));
    });
    assert.deepEqual(
      Array.from(lines, (line) => Number(/order (\d+)/.exec(line)?.[1])),
      this.#inserted,
    );
  }

  async assertNoMemberHasItem(id: number): Promise<void> {
    for (const pod of podsOf('shop', 3))
      await pollCluster(`${pod} has all items but ${id}`, 60, async () => {
        const found = await local(this.#at, pod, `SELECT SUM(id = ${id}), MAX(id) FROM app.items`);
        return found.trim() === `0\t${this.#count}`;
      });
  }
}

const awaitComparison = (at: E2eTest, sinceMs: number) =>
  pollCluster('the standing comparison finds all tables equal', 300, foundEqual(at, 'shop', 2, sinceMs));

/** Makes the edit that the Ready condition recommends, and waits until every member runs with it. */
async function followAdviceOnKeys(at: E2eTest): Promise<void> {
  const { status } = await pollCluster('the status lists the cascading table', 180, async () => {
    const mysql = await at.get('mysql', 'shop');
    return mysql.status.foreignKeys?.childTables && mysql;
  });
  assert.deepEqual(status.foreignKeys, { handledBy: 'SQL', childTables: ['app.items'] });
  const message = conditionOf(status, 'Ready')?.message ?? '';
  const [, name = '', value] = /Set (\S+): "(\w+)" in spec\.config/.exec(message) ?? assert.fail(message);
  const patch = JSON.stringify({ spec: { config: { [name]: value } } });
  await at.kubectl('patch', 'mysql', 'shop', '--type=merge', '-p', patch);
  await pollCluster(
    'InnoDB handles the keys',
    600,
    async () => (await at.get('mysql', 'shop')).status.foreignKeys?.handledBy === 'InnoDB',
  );
  await at.until('shop', 'Healthy', 300);
}

e2eTest(
  'across an operator upgrade, a source sends every row that is written, the standing comparison goes on, and cascading keys leave all members with the same rows',
  async (at) => {
    await installReleased();
    await at.apply(realMysql('shop', PREPARED));
    await at.until('shop', 'Healthy', 300);
    const orders = new Orders(at);
    await orders.sql(SCHEMA);
    await at.apply(
      functionOf('sources.md', 'send-receipt', { 'autoscaling.knative.dev/min-scale': '1' }),
      SOURCE,
    );
    await at.kubectl('wait', '--for=condition=Ready', 'mysqlsource/orders', '--timeout=240s');
    await orders.add();
    await orders.assertOneReceiptEach();
    // Releases before 0.3.0 have no standing comparison.
    if (suite().from === RELEASED) await awaitComparison(at, 0);
    const pods = await members(at);
    const sourcePods = () => at.list('pod', 'mysql.example.com/source');
    const [earlier] = await sourcePods();

    let isUpgraded = false;
    const upgrade = async () => {
      await install(suite().overlay);
      await resyncNow();
      await pollCluster("the source's pod is replaced", 300, async () => {
        const now = await sourcePods();
        return now.length === 1 && now[0]?.metadata.uid !== earlier?.metadata.uid;
      });
    };
    const write = async () => {
      for (let left = MAX_ORDERS_DURING_UPGRADE; left > 0 && !isUpgraded; left -= 1) await orders.add();
    };
    await Promise.all([write(), upgrade().finally(() => (isUpgraded = true))]);
    await statusFields(at);
    await allSettled(at, ['shop'], { 'orders.mysqlsource': 'Streaming' });
    const upgradedAt = Date.now();
    await orders.sql('DELETE FROM app.orders WHERE id = 1');
    await orders.add();
    await orders.assertOneReceiptEach();
    await orders.assertNoMemberHasItem(1);
    await awaitComparison(at, upgradedAt);
    assert.deepEqual(noFalseDifference((await at.get('mysql', 'shop')).status), []);
    assert.deepEqual(await members(at), pods);

    // Since 0.3.0, InnoDB handles the keys of a new Mysql, so its status has no advice.
    if (suite().from !== RELEASED && /^9\./.test(await orders.sql('SELECT VERSION()')))
      await followAdviceOnKeys(at);
    await orders.replace(2);
    await orders.add();
    await orders.assertOneReceiptEach();
    await orders.assertNoMemberHasItem(2);
    await at.kubectl('wait', '--for=condition=Ready', 'mysqlsource/orders', '--timeout=60s');
  },
  { minutes: 30 },
);
