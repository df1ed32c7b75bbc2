/** A connection of mysql2 as a session of the checksum module. */
import type { Connection, TypeCastField } from 'mysql2';
import type { Queryable, Rows } from './query.ts';

const typeCast = (field: TypeCastField): string | null => field.buffer()?.toString() ?? null;

/** After a timeout the connection is closed, as the driver would wait for the late answer first. */
export const queryable = (connection: Connection): Queryable => ({
  query: (sql, timeout) =>
    new Promise((resolve, reject) => {
      // the driver's own timer outlives a lost connection, and keeps the process from ending
      const timer = setTimeout(() => {
        connection.destroy();
        reject(Object.assign(new Error('Query inactivity timeout'), { code: 'PROTOCOL_SEQUENCE_TIMEOUT' }));
      }, timeout).unref();
      connection.query({ sql, rowsAsArray: true, typeCast }, (error, rows) => {
        clearTimeout(timer);
        if (error) reject(error);
        else resolve(Array.isArray(rows) ? (rows as unknown as Rows) : []);
      });
    }),
});
