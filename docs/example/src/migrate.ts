/** Applies the files of migrations/ that the database lacks, in the order of their names. */
import { join } from 'node:path';
import { connect } from './database.ts';
import { retry } from './retry.ts';

const database = connect();
try {
  // only the login is retried: MySQL cannot roll back half a migration
  await retry(() => database.raw('SELECT 1'));
  const [, applied] = await database.migrate.latest({ directory: join(import.meta.dirname, 'migrations') });
  console.log(`applied: ${applied.join(', ') || 'nothing'}`);
} finally {
  await database.destroy();
}
