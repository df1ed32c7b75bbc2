import type { Connection as Driver } from 'mysql2';
import type { Connection } from 'mysql2/promise';
import { queryable } from '../../mysql/checksum/driver.ts';
import type { Queryable } from '../../mysql/checksum/query.ts';

/** The driver keeps its own connection there, and its types do not tell. */
export const sessionOn = (server: Connection): Queryable =>
  queryable((server as unknown as { readonly connection: Driver }).connection);
