/**
 * Tests point-in-time restores across failovers. In each round, clients write all the time, the primary is
 * killed at a random moment, and a random moment is restored. `ROUNDS=50` runs 50 rounds. The test prints a
 * table of the results.
 */

import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import type { Connection } from 'mysql2/promise';
import type { Mysql } from '../../../src/api/mysql.ts';
import { microsOf, microTimestamp } from '../../../src/api/timestamp.ts';
import { parseTerminationMessage } from '../../../src/backup/status/termination-message.ts';
import { backupJob } from '../../../src/controller/features/backup/desired-cronjobs.ts';
import { restoreJob } from '../../../src/controller/features/backup/desired-restore.ts';
import { eventually } from '../../support/eventually.ts';
import { Random, SEED } from '../../support/random.ts';
import { REF } from '../../support/stage.ts';
import { Archived } from '../support/archived.ts';
import { answers } from '../support/group.ts';
import { noMysqld, without } from '../support/installation.ts';
import { runJob } from '../support/job.ts';
import type { Pod } from '../support/pod.ts';

const ROUNDS = Number(process.env.ROUNDS ?? 2);
/** The number of rounds between two backups. */
const BACKUP_EVERY = 10;
const WRITERS = 4;
const [SHORT_PAUSE_MS, LONG_PAUSE_MS] = [10, 250];
const IMAGE = 'operator:1';

/** A row, with the times at which its INSERT was sent and acknowledged, in microseconds since 1970. */
interface Row {
  readonly id: number;
  readonly sent: number;
  /** This is undefined if the client never learned whether the INSERT committed. */
  acknowledged: number | undefined;
}

/** `Date.now()` counts milliseconds, so `earliest` and `latest` bound the current time in microseconds. */
const earliest = (): number => Date.now() * 1_000;
const latest = (): number => earliest() + 999;
const random = new Random(SEED);
const between = (from: number, to: number): number => from + Math.round(random.fraction() * (to - from));

/** Clients that keep writing, and look for the new primary when they lose the old one. */
class Writers implements AsyncDisposable {
  readonly rows: Row[] = [];
  readonly #archived: Archived;
  readonly #all: Promise<unknown>;
  #isOver = false;
  #search: Promise<Pod> | undefined;
  /**
   * The pause between two writes. It is long outside the period that a round restores to, or a rejoining
   * member would never catch up.
   */
  pauseMs = LONG_PAUSE_MS;

  constructor(archived: Archived) {
    this.#archived = archived;
    this.#all = Promise.all(Array.from({ length: WRITERS }, () => this.#write()));
  }

  async more(count: number): Promise<void> {
    const acknowledged = () => this.rows.filter((row) => row.acknowledged).length;
    const least = acknowledged() + count;
    await eventually('rows are acknowledged', 60, async () => acknowledged() >= least);
  }

  /** Finds the primary. The writers share one search, because it keeps logging in to every member. */
  #primary(): Promise<Pod> {
    this.#search ??= this.#archived.primary().finally(() => {
      this.#search = undefined;
    });
    return this.#search;
  }

  async #write(): Promise<void> {
    let server: Connection | undefined;
    while (!this.#isOver) {
      try {
        server ??= await (await this.#primary()).connect();
        const row: Row = { id: this.rows.length + 1, sent: earliest(), acknowledged: undefined };
        this.rows.push(row);
        await server.query('INSERT INTO app.moments VALUES (?)', [row.id]);
        row.acknowledged = latest();
        await pause(this.pauseMs);
      } catch {
        server?.destroy();
        server = undefined;
        await pause(100);
      }
    }
    server?.destroy();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    await this.#all;
  }
}

describe('any moment can be brought back', { skip: noMysqld || without('clone', '8.0.17') }, () => {
  test(`a restore to a random moment has the rows of that moment, in ${ROUNDS} rounds that each kill the primary`, {
    timeout: (5 + ROUNDS) * 60_000,
  }, async () => {
    await using archived = await Archived.create(3);
    archived.catchUp();
    await archived.pod(0).sql('CREATE DATABASE app', 'CREATE TABLE app.moments (id INT PRIMARY KEY)');
    await using writers = new Writers(archived);
    console.log('round  killed after  brought back  rows then  missing  too many');
    for (let round = 1; round <= ROUNDS; round += 1) {
      if (round % BACKUP_EVERY === 1) await backUp(archived);
      writers.pauseMs = SHORT_PAUSE_MS;
      const begun = latest();
      await writers.more(between(1, 200));
      const old = await archived.primary();
      const killed = earliest();
      await old.kill();
      archived.catchUp();
      if (random.fraction() < 0.5) await archived.archive.reconcile();
      await writers.more(between(1, 200));
      const moment = between(begun, earliest());
      writers.pauseMs = LONG_PAUSE_MS;
      await eventually('the archive has gone past that moment', 60, async () => {
        archived.catchUp();
        await archived.bring();
        return (microsOf(archived.archive.archiverStatus?.last ?? '') ?? 0) > moment;
      });
      const [{ found, message }] = await Promise.all([rowsAt(archived, moment), comeBack(archived, old)]);

      const then = writers.rows.filter(({ acknowledged = Infinity }) => acknowledged <= moment);
      const missing = then.filter(({ id }) => !found.has(id));
      const tooMany = writers.rows.filter(({ id, sent }) => sent > moment && found.has(id));
      const seconds = (at: number) => `${((at - begun) / 1e6).toFixed(3)} s`;
      const columns = [round, seconds(killed), seconds(moment), then.length, missing.length, tooMany.length];
      console.log(
        columns.map((value, column) => `${value}`.padStart([5, 12, 12, 9, 7, 8][column] ?? 0)).join('  '),
      );
      const wrong = [...missing, ...tooMany].map(({ id }) => id);
      assert.equal(wrong.join(), '', `round ${round}, ${microTimestamp(moment)}: ${message}`);
    }
  });
});

async function comeBack(archived: Archived, pod: Pod): Promise<void> {
  pod.start();
  await answers(pod);
  await archived.join(pod, await archived.primary());
}

async function backUp(archived: Archived): Promise<void> {
  const mysql = archived.mysql();
  const { backup = assert.fail('it has no backups') } = mysql.spec;
  const pod = await volumeOf(archived);
  const donors = archived.pods.map(({ port }) => `127.0.0.1:${port}`).join();
  await runJob(pod, backupJob(mysql, backup, IMAGE).spec?.jobTemplate.spec, archived.env, { DONORS: donors });
  await archived.machine.remove([pod]);
}

/** Restores a new server to `moment`, and returns its row IDs and the restore's message. */
async function rowsAt(archived: Archived, moment: number) {
  const { backup = assert.fail('it has no backups'), ...spec } = archived.mysql().spec;
  const restore = { store: backup.store, ...REF, targetTime: microTimestamp(moment) };
  const mysql = { ...archived.mysql(), spec: { ...spec, restore } } as Mysql;
  const pod = await volumeOf(archived);
  const outcome = parseTerminationMessage(
    await runJob(pod, restoreJob(mysql, restore, IMAGE).spec, archived.env),
  );
  assert.ok(outcome && 'restored' in outcome, pod.log);
  pod.start();
  await answers(pod);
  const rows = await pod.sql('SELECT id FROM app.moments');
  await archived.machine.remove([pod]);
  return { found: new Set(rows.map(({ id }) => Number(id))), message: outcome.restored.message };
}

async function volumeOf({ machine }: Archived): Promise<Pod> {
  const pod = await machine.pod(0);
  await pod.prepare();
  return pod;
}
