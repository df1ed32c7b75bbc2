/** The connection pool, from the keys of the user's Secret. */
import knex, { type Knex } from 'knex';

/** Milliseconds. A login waits while the database wakes. */
const CONNECT_TIMEOUT = 60_000;

function required(variable: string): string {
  const value = process.env[variable];
  if (!value) throw new Error(`${variable} is not set: take it from the user's Secret, as in deploy/`);
  return value;
}

export function connect(): Knex {
  const ssl = { ca: required('DATABASE_CA'), verifyIdentity: true };
  return knex({
    client: 'mysql2',
    connection: { uri: required('DATABASE_URL'), ssl, connectTimeout: CONNECT_TIMEOUT },
    acquireConnectionTimeout: CONNECT_TIMEOUT,
    pool: {
      min: 0,
      max: 10,
      createTimeoutMillis: CONNECT_TIMEOUT,
      // below the 300 s for which a replaced pooler pod serves its clients
      maxConnectionLifetimeMillis: 240_000,
    },
  });
}
