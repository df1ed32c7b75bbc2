/** A connection from the load test's application to MySQL, through a Service. */
import { type Connection, createConnection, type RowDataPacket } from 'mysql2/promise';

const REQUEST_TIMEOUT_MS = 10_000;
export const JOB_TIMEOUT_MS = 120_000;

export const errnoOf = (error: unknown): number => Number((error as { errno?: number }).errno);

/** Returns whether an error says that the server or the account has reached its connection limit. */
export const isFull = (error: unknown): boolean => [1040, 1203, 1226].includes(errnoOf(error));

export const isTimeout = (error: unknown): boolean => (error as { code?: string }).code === 'ETIMEDOUT';

export class Client implements Disposable {
  serverId = 0;
  isOpen = true;
  readonly #connection: Connection;
  readonly #timeoutMs: number;

  private constructor(connection: Connection, timeoutMs: number) {
    [this.#connection, this.#timeoutMs] = [connection, timeoutMs];
    connection.on('error', () => this.close());
  }

  static async open(uri: string, timeoutMs = REQUEST_TIMEOUT_MS): Promise<Client> {
    const options = { uri, allowPublicKeyRetrieval: true, connectTimeout: timeoutMs / 4 };
    const client = new Client(await createConnection(options), timeoutMs);
    try {
      client.serverId = await client.number('SELECT @@server_id');
      return client;
    } catch (error) {
      client.close();
      throw error;
    }
  }

  /** Runs a query. If `values` are given, it is sent as a prepared statement. */
  async query(sql: string, values?: (number | Buffer)[]): Promise<RowDataPacket[]> {
    const options = { sql, timeout: this.#timeoutMs, rowsAsArray: true };
    const [rows] = await (values
      ? this.#connection.execute<RowDataPacket[]>(options, values)
      : this.#connection.query<RowDataPacket[]>(options));
    return rows;
  }

  async number(sql: string): Promise<number> {
    return Number((await this.query(sql))[0]?.[0]);
  }

  close(): void {
    this.isOpen = false;
    this.#connection.destroy();
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

/** Returns one slot of a connection pool, which keeps its connection and reconnects after any error. */
export function pooled(uri: string, setUp?: string) {
  let client: Client | undefined;
  return async (use: (client: Client) => Promise<unknown>): Promise<void> => {
    try {
      if (!client?.isOpen) {
        client = await Client.open(uri);
        if (setUp) await client.query(setUp);
      }
      await use(client);
    } catch (error) {
      client?.close();
      throw error;
    }
  };
}
