/** Runs in a pod with a user's Secret: writes through connection pools with their default settings, and prints `POOL ID MILLISECONDS` for each row. */
import { setTimeout as pause } from 'node:timers/promises';
import knex from 'knex';
import mysql2 from 'mysql2';
import { Sequelize } from 'sequelize';

const { uri = '' } = process.env;
const END = Date.now() + 3_600_000;
const ofKnex = knex({ client: 'mysql2', connection: uri });
const ofSequelize = new Sequelize(uri, { dialectModule: mysql2, logging: false });
let last = 0;

async function write(pool: string, query: (statement: string) => Promise<unknown>): Promise<void> {
  for (; Date.now() < END; await pause(100)) {
    const id = ++last;
    await query(`INSERT INTO written VALUES (${id})`).then(
      () => console.log(`${pool} ${id} ${Date.now()}`),
      () => undefined,
    );
  }
}

// two writers each, so that a pool has several connections
for (let writer = 0; writer < 2; writer += 1) {
  void write('knex', (statement) => ofKnex.raw(statement));
  void write('sequelize', (statement) => ofSequelize.query(statement));
}
