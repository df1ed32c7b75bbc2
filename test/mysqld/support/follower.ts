/** The Mysql `db`, following a server outside that has the table app.t. */
import type { MysqlSpec } from '../../../src/api/mysql.ts';
import { eventually } from '../../support/eventually.ts';
import { MOVER, Outside } from './outside.ts';
import { connectAs } from './pod.ts';
import { noSite, type Rows, Site } from './site.ts';

export const noFollower: string | false = noSite;

export interface Follower extends AsyncDisposable {
  readonly source: Outside;
  readonly site: Site;
  readonly follow: NonNullable<MysqlSpec['follow']>;
  sql(...statements: string[]): Promise<Rows>;
  ids(): Promise<number[]>;
  /** Of the channel. */
  workers(): Promise<number>;
  /** Meanwhile the channel cannot write to these tables. */
  whileLocked<Value>(tables: readonly string[], work: () => Promise<Value>): Promise<Value>;
  /** Writes a row on the source, and waits until it is here. */
  replicates(): Promise<void>;
}

export async function aFollower(
  size: number,
  prepare: readonly string[] = [],
  spec: Partial<MysqlSpec> = {},
): Promise<Follower> {
  await using stack = new AsyncDisposableStack();
  const site = stack.use(await Site.create());
  const source = stack.use(await Outside.create());
  await source.sql(
    'CREATE DATABASE app',
    'CREATE TABLE app.t (id INT AUTO_INCREMENT PRIMARY KEY)',
    'INSERT INTO app.t VALUES (1)',
    ...prepare,
  );
  const follow = { host: '127.0.0.1', port: source.port, credentialsSecret: 'old' };
  await site.setSecret('old', MOVER);
  await site.apply('db', { size, follow, ...spec });
  await eventually('the seeded member is the primary', 90, async () =>
    Boolean((await site.mysql('db')).status?.primary),
  );
  // each further member is initialized and cloned
  await site.until('db', 'Following', /./, 90 * size);
  const sql = (...statements: string[]) => site.sql('db', statements);
  const ids = async () => (await sql('SELECT id FROM app.t ORDER BY id')).map(({ id }) => Number(id));
  const owned = stack.move();
  return {
    source,
    site,
    follow,
    sql,
    ids,
    workers: async () =>
      (
        await sql(
          "SELECT 1 FROM performance_schema.replication_applier_status_by_worker WHERE CHANNEL_NAME = 'follow'",
        )
      ).length,
    async whileLocked(tables, work) {
      const password = await site.secret('db-credentials', 'root-password');
      const session = await connectAs('root', password, await site.port('db'));
      try {
        await session.query(`LOCK TABLES ${tables.map((table) => `${table} READ`)}`);
        return await work();
      } finally {
        session.destroy();
      }
    },
    async replicates() {
      const [row] = await source.sql('INSERT INTO app.t VALUES ()', 'SELECT LAST_INSERT_ID() AS id');
      await eventually('the row arrives', 90, async () => (await ids()).includes(Number(row?.id)));
    },
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}
