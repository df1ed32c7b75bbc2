/**
 * Measures `kubectl mysql undo` of one deleted row on a real cluster, without and with other data beside it.
 */
import assert from 'node:assert/strict';
import type { E2eTest } from '../e2e/support/e2e.ts';
import { s3In } from '../e2e/support/s3.ts';
import { realMysql } from '../e2e/support/samples.ts';
import { type Workload, workloadOn } from '../e2e/support/workload.ts';
import { exits, runPlugin } from '../support/plugin.ts';
import { spreadOf } from '../support/spread.ts';
import { addPadding } from './backup.ts';

const TIMEOUT_MS = 600_000;

/** Deletes a row, and returns the seconds from the start of the command to its end. */
async function undoDelete(at: E2eTest, { sql }: Workload): Promise<number> {
  const gtid = await sql(
    `SET @before = @@gtid_executed; DELETE FROM app.rows_ WHERE id = 1;
    SELECT GTID_SUBTRACT(@@gtid_executed, @before)`,
  );
  const began = performance.now();
  await exits(0, runPlugin(['undo', 'm', gtid.trim(), '--yes', '-n', at.namespace], '', TIMEOUT_MS));
  const seconds = (performance.now() - began) / 1_000;
  assert.equal(Number(await sql('SELECT COUNT(*) FROM app.rows_')), 1);
  return seconds;
}

export async function costOfUndo(
  at: E2eTest,
  { rounds, gigabytes }: { rounds: number; gigabytes: number },
  tell: (text: string) => void,
) {
  const storage = { size: `${gigabytes * 3 + 1}Gi` };
  await at.apply(realMysql('m', { storage, backup: { store: await s3In(at) } }));
  await at.until('m', 'Healthy', 300);
  const application = await workloadOn(at, 'm');
  await application.sql('INSERT INTO app.rows_ VALUES (1)');
  const measure = async () => {
    // A backup or the upload of the padding would take the cores from the undo.
    await at.kubectl('wait', 'mysql/m', '--for=condition=Protected', '--timeout=900s');
    const seconds: number[] = [];
    while (seconds.length < rounds)
      tell(`undo ${seconds.push(await undoDelete(at, application))}: ${seconds.at(-1)?.toFixed(1)} s`);
    return spreadOf(seconds);
  };
  const empty = await measure();
  await addPadding(application, gigabytes, tell);
  const full = await measure();
  return { empty, full, ratio: full.median / empty.median };
}
