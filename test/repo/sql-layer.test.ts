/** The product talks to MySQL through src/mysql/sql. */
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { NO_LIMITS, NO_SLOW_LOG } from '../../src/mysql/sql/session-init-sql.ts';

const ROOT = join(import.meta.dirname, '../..');
const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8');

const loadsMysql2 = (source: string): boolean =>
  /(from |import |import\(|require\()'mysql2['/]/.test(source.replace(/^import type [^;]*;/gm, ''));

const product = globSync('{src,functions}/**/*.ts', { cwd: ROOT }).filter(
  (file) => !/\.test\.ts$|^src\/dev\//.test(file),
);

test('one file has all timeouts for metadata locks', () => {
  assert.deepEqual(
    product.filter((file) => /\block_wait_timeout ?=/.test(read(file))),
    ['src/mysql/sql/lock-timeouts.ts'],
  );
});

test('only the driver imports values of mysql2', () => {
  assert.deepEqual(
    product.filter((file) => loadsMysql2(read(file))),
    ['src/mysql/sql/driver.ts'],
  );
  assert.ok(loadsMysql2("import { type Connection, escape } from 'mysql2/promise';"));
});

test('the scripts set what the preamble sets', () => {
  // a donor refuses the replication account the rest of NO_SLOW_LOG
  for (const assignment of [NO_LIMITS, ...NO_SLOW_LOG.split(', ', 1)])
    assert.ok(read('src/mysql/scripts/job/clone.sh').includes(assignment), assignment);
  assert.ok(read('src/mysql/scripts/lib/accounts.sh').includes(NO_SLOW_LOG));
});
