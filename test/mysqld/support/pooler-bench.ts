/** A fixture for pooler tests: a real server, poolers in the test's process, and their clients. */
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { type Connection, type ConnectionOptions, createConnection } from 'mysql2/promise';
import { POOLER_USER } from '../../../src/api/operator-account-names.ts';
import { CREATE_GATE } from '../../../src/mysql/pooler/primary-check-procedure.ts';
import { POOLER_GRANTS } from '../../../src/mysql/pooler/procedure-names.ts';
import type { Pooler } from '../../../src/pooler/pooler.ts';
import type { PoolerSettings } from '../../../src/pooler/settings-from-env.ts';
import { eventually } from '../../support/eventually.ts';
import { PooledServer } from './pooler.ts';

export const HOST = '127.0.0.1';
export const PASSWORD = `s3cr'et "ü" \\ #`;
export const TLS = { ssl: { rejectUnauthorized: false } };

export const value = async (client: Connection, sql: string) =>
  ((await client.query({ sql, rowsAsArray: true }))[0] as unknown[][])[0]?.[0];

export const until = (what: string, holds: () => boolean | Promise<boolean>) =>
  eventually(what, 60, async () => holds());

/** A standalone server with the pooler's account and the database `shop`, which the test accounts own. */
export class Bench implements AsyncDisposable {
  readonly server: PooledServer;
  readonly passwordFile: string;
  /** The poolers, clients and relays that are closed after each test. */
  #ofTest = new AsyncDisposableStack();

  private constructor(server: PooledServer) {
    this.server = server;
    this.passwordFile = join(server.tlsFolder, 'pooler-password');
  }

  static async create(...options: string[]): Promise<Bench> {
    const bench = new Bench(await PooledServer.create('plugin_load_add=group_replication.so', ...options));
    await writeFile(bench.passwordFile, 'of-the-pooler');
    await bench.server.sql(
      "SET GLOBAL group_replication_group_seeds = 'standalone'",
      CREATE_GATE,
      `CREATE USER ${POOLER_USER} IDENTIFIED BY 'of-the-pooler'`,
      ...POOLER_GRANTS.map((grant) => `GRANT ${grant} TO ${POOLER_USER}`),
      'CREATE DATABASE shop',
    );
    await bench.account('app');
    return bench;
  }

  account(name: string): Promise<void> {
    return this.server.account(name, PASSWORD, ['ALL ON shop.*']);
  }

  async pooler(settings: Partial<PoolerSettings> = {}): Promise<Pooler> {
    return this.#ofTest.use(await this.server.pooler(settings));
  }

  async connect(
    { sqlPort: port }: Pick<Pooler, 'sqlPort'>,
    options: ConnectionOptions = {},
  ): Promise<Connection> {
    const login = { host: HOST, port, user: 'app', password: PASSWORD, database: 'shop' };
    const client = await createConnection({
      ...login,
      allowPublicKeyRetrieval: true,
      connectTimeout: 60_000,
      maxPreparedStatements: 16,
      ...options,
    });
    this.#ofTest.defer(() => client.destroy());
    return client.on('error', () => undefined);
  }

  /**
   * Starts a relay that stands in for the primary's Service. It counts a connection as open until the server
   * has closed it.
   */
  async service() {
    const open = new Set<Socket>();
    const counts = { opened: 0, most: 0 };
    const relay = createServer({ noDelay: true, allowHalfOpen: true }, (near) => {
      const far = connect({ host: HOST, port: this.server.port, noDelay: true });
      counts.opened += 1;
      counts.most = Math.max(counts.most, open.add(far).size);
      far.prependListener('end', () => open.delete(far)).on('close', () => open.delete(far));
      near
        .on('error', () => far.destroy())
        .pipe(far.on('error', () => near.destroy()))
        .pipe(near);
    });
    await once(relay.listen(0, HOST), 'listening');
    this.#ofTest.defer(() => void relay.close());
    return { address: { host: HOST, port: (relay.address() as AddressInfo).port }, counts, open };
  }

  async sessionsOf(user: string, where = 'TRUE'): Promise<number[]> {
    const rows = await this.server.sql(
      `SELECT ID FROM information_schema.PROCESSLIST WHERE USER = '${user}' AND ${where}`,
    );
    return rows.map(({ ID }) => Number(ID));
  }

  async endTest(): Promise<void> {
    await this.#ofTest.disposeAsync();
    this.#ofTest = new AsyncDisposableStack();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.server[Symbol.asyncDispose]();
  }
}
