import type { Connection as Driver } from 'mysql2';
import type { Connection } from 'mysql2/promise';
import { queryable } from '../mysql/checksum/driver.ts';
import { prepareSession, type Queryable } from '../mysql/checksum/query.ts';

export interface Session extends Queryable, Disposable {}

/** No default of the server changes what its statements mean. */
export async function openSession(connect: () => Promise<Connection>): Promise<Session> {
  const connection = await connect();
  // the driver's types lack this property
  const { query } = queryable((connection as unknown as { connection: Driver }).connection);
  const session = { query, [Symbol.dispose]: () => connection.destroy() };
  await prepareSession(session);
  return session;
}
