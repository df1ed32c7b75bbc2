/** Replays a binary log as a restore does, and beside it as people do by hand: `mysqlbinlog | mysql`. On real servers. */

import assert from 'node:assert/strict';
import { createReadStream, createWriteStream } from 'node:fs';
import { copyFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { Dump } from '../../src/mysql/binlog/dump.ts';
import { sieve } from '../../src/mysql/binlog/sieve.ts';
import { EMPTY, formatGtidSet } from '../../src/mysql/gtid.ts';
import { ACCESS, Machine } from '../mysqld/support/group.ts';
import { MYSQLBINLOG, noMysqld } from '../mysqld/support/installation.ts';
import type { Pod } from '../mysqld/support/pod.ts';
import { missing } from '../support/requires.ts';

/** The reason why nothing can be replayed here, or false. */
export const noReplay: string | false =
  noMysqld || (MYSQLBINLOG === undefined && missing('mysqlbinlog beside mysqld'));

export interface Replayed {
  readonly transactions: number;
  readonly megabytes: number;
  /** Seconds for reading the log from its member, and for looking at each of its transactions. */
  readonly read: number;
  readonly sieved: number;
  /** Seconds of the replay alone. */
  readonly byChannel: number;
  readonly byText: number;
}

const CLIENTS = 8;
/** Of each two transactions, one adds a row of 180 bytes, and one changes any row. */
const FILL = `CREATE PROCEDURE app.fill(IN count INT) WHILE count > 0 DO
  INSERT INTO app.t (v) VALUES (REPEAT(UUID(), 5));
  SET @any = 1 + FLOOR(RAND() * LAST_INSERT_ID());
  UPDATE app.t SET v = UUID() WHERE id = @any;
  SET count = count - 2;
END WHILE`;

/** The Job of a restore has these, too. Its buffer pool is that of a member with 1 GiB. */
const SETTINGS = [
  'relay_log = relay',
  'replicate_same_server_id = ON',
  'innodb_flush_log_at_trx_commit = 0',
  'innodb_buffer_pool_size = 384M',
  'loose_innodb_redo_log_capacity = 100M',
];

/** On the private server of a Job. Its termination message is the milliseconds that the replay took. */
const REPLAY = `set -euo pipefail
. "$RUN/scripts/env.sh"
. "$SCRIPTS/versions.sh"
. "$SCRIPTS/job.sh"
start_private "$VOLUME/data"
began=\${EPOCHREALTIME/./}
if [ "$BY" = channel ]; then
  own "CHANGE REPLICATION SOURCE TO RELAY_LOG_FILE = 'relay-restore.000001', RELAY_LOG_POS = 4, SOURCE_HOST = 'none' FOR CHANNEL 'restore'"
  own "START REPLICA SQL_THREAD FOR CHANNEL 'restore'"
  own "SELECT WAIT_FOR_EXECUTED_GTID_SET('$PROMISED', 3600)"
else
  own 'SET GLOBAL super_read_only = OFF'
  "$MYSQLBINLOG" "$VOLUME/data/relay-restore.000001" | sql
fi
took=$(((\${EPOCHREALTIME/./} - began) / 1000))
own "SELECT GTID_SUBTRACT('$PROMISED', @@global.gtid_executed)"
[ -z "$answer" ] || give_up "these transactions are missing: $answer"
stop_private
printf %s "$took" >"$TERMINATION_LOG"`;

/** The same log in each round. */
export async function replays(transactions: number, rounds: number): Promise<readonly Replayed[]> {
  await using machine = await Machine.create();
  const source = await machine.started(0);
  await write(source, transactions);
  const file = join(machine.folder, 'log');
  const { certificates } = ACCESS;
  const target = {
    name: 'source',
    host: '127.0.0.1',
    port: source.port,
    certificates,
    connectTimeout: 10_000,
  };
  const results: Replayed[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const { signal } = new AbortController();
    const dump = new Dump({ ...target, ...ACCESS.replication }, EMPTY, Number.POSITIVE_INFINITY, signal);
    const read = await secondsOf(() => pipeline(dump.chunks(), createWriteStream(file)));
    const sieved = await secondsOf(async () => {
      for await (const _ of sieve(createReadStream(file), () => true));
    });
    const { added, bytes } = dump.result();
    const promised = formatGtidSet(added);
    const byChannel = await replay(machine, file, promised, 'channel');
    const byText = await replay(machine, file, promised, 'text');
    results.push({ transactions, megabytes: Math.round(bytes / 1e6), read, sieved, byChannel, byText });
  }
  return results;
}

async function write(pod: Pod, transactions: number): Promise<void> {
  await pod.sql(
    'SET GLOBAL super_read_only = OFF, GLOBAL sync_binlog = 0, GLOBAL innodb_flush_log_at_trx_commit = 0',
    'CREATE DATABASE app',
    'CREATE TABLE app.t (id INT AUTO_INCREMENT PRIMARY KEY, v VARCHAR(200))',
    FILL,
  );
  const share = Math.ceil(transactions / CLIENTS);
  await Promise.all(Array.from({ length: CLIENTS }, () => pod.sql(`CALL app.fill(${share})`)));
}

/** Seconds of the replay alone, on a new server. */
async function replay(
  machine: Machine,
  file: string,
  promised: string,
  by: 'channel' | 'text',
): Promise<number> {
  const pod = await machine.prepared(0);
  pod.settings = SETTINGS;
  await copyFile(file, join(pod.data, 'relay-restore.000001'));
  await writeFile(join(pod.data, 'relay-restore.index'), './relay-restore.000001\n');
  await writeFile(join(pod.folder, 'config', 'script.bench.sh'), REPLAY);
  const env = { BY: by, PROMISED: promised, MYSQLBINLOG: MYSQLBINLOG ?? assert.fail() };
  const took = await pod.finish('bench.sh', env);
  await machine.remove([pod]);
  return Number(took) / 1_000;
}

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const began = performance.now();
  await work();
  return (performance.now() - began) / 1_000;
}
