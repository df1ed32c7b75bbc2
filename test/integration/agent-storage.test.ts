/** What the agent's storage jobs decide in cases that real servers do not show: their functions, with given measurements. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

function run(script: string, version = '8.4.2'): string {
  const folder = mkdtempSync(join(tmpdir(), 'agent-'));
  const load = 'set -u; for name in env versions agent-{lib,archive,storage,purge}; do . ./$name.sh; done';
  const mounts = { CONFIG: folder, RUN: folder, VOLUME: folder };
  try {
    return execFileSync('bash', ['-c', `${load}\n${script}`], {
      cwd: join(import.meta.dirname, '../../src/mysql/scripts'),
      env: {
        PATH: process.env.PATH,
        POD_NAME: 'db-0',
        HOST_NAME: 'db-0',
        MYSQLD_VERSION: version,
        ...mounts,
      },
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'pipe'],
      timeout: 20_000,
    }).trim();
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Three of its five logs are beyond the share. */
const purging = (free: number, obstacles = ''): string => `
  volume=1000 share=250 free=${free} log_sizes=(100 100 100 100 100) log_numbers=(1 2 3 4 5) log_bytes=500 held='' purged=0
  brief_sql() { echo '${obstacles}'; }; purge_oldest() { purged=$1; }
  purge_logs default; echo "$purged $held"`;

test('a server that cannot clone gives up only the logs that it must', () => {
  assert.equal(run(purging(400)), '3');
  assert.equal(run(purging(400), '5.7.44'), '0 version');
  assert.equal(run(purging(100), '8.0.16'), '1 version');
});

test('no purge is sent while another one waits', () => {
  assert.equal(run(purging(0, 'purging')), '0 refused');
});

test('a member outside the group forgets which logs are archived: a clone numbers them anew', () => {
  const script = `echo set >"$CONFIG/archive-url"; tick=1 archived_log=9
    for state in ONLINE DOWN; do trigger_archive; echo $archived_log; done`;
  assert.equal(run(script), '9\n0');
});

test('usage that goes up and down wakes the operator once, and again when it stays lower', () => {
  const script = `see() { for used; do
      SECONDS=$((SECONDS + 120)); echo "1 0 1000 $used 20" >"$RUN/storage"; read_measurement
    done; echo "$published_news: \${published[storage]}"; }
    see 81 79 78 77 79 84 60 80; see 60 60 60; see 86`;
  assert.equal(run(script), '1: 1000 80 20\n2: 1000 60 20\n3: 1000 85 20');
});

test('fast writes get more room', () => {
  assert.equal(run(`newest_log=3 ${purging(400)}`), '4');
});
