/** Gives each test of a source its own database on a shared server. */
import type { SourceSettings } from '../../../../src/api/source.ts';
import { Machine } from '../group.ts';
import type { Pod } from '../pod.ts';
import { prepareForSources, SourceRig } from './rig.ts';

let databases = 0;

/** Starts a standalone server that is prepared for sources. */
export async function standaloneForSources(): Promise<{ machine: Machine; primary: Pod }> {
  const machine = await Machine.create();
  // Only the SQL layer's foreign keys have events for cascades. The other kind is tested in
  // upgrade/foreign-keys.test.ts.
  machine.settings = ['loose_innodb_native_foreign_keys = OFF'];
  const primary = await machine.started(0);
  await primary.sql('SET GLOBAL read_only = OFF');
  await prepareForSources(primary);
  return { machine, primary };
}

/**
 * Creates a database with the table `t` and whatever the statements add, and a source for all its tables that
 * has no pod yet.
 */
export async function sourceOnNewDatabase(primary: Pod, ...statements: string[]) {
  const name = `app${++databases}`;
  const sql = (...all: string[]) => primary.sql(`USE ${name}`, ...all);
  await primary.sql(`CREATE DATABASE ${name}`);
  await sql('CREATE TABLE t (id INT PRIMARY KEY, v LONGTEXT)', ...statements);
  const rig = await SourceRig.create({ primary, members: [primary] }, `${name}.*`);
  const insert = (...ids: number[]) => sql(`INSERT INTO t (id) VALUES ${ids.map((id) => `(${id})`)}`);
  const sent = async () => {
    await rig.caughtUp();
    return rig.receiver.accepted.map(({ data }) => data.key?.id);
  };
  const stream = async (changes: Partial<SourceSettings> = {}) => {
    await rig.restart(changes);
    await rig.reports('Streaming');
  };
  return Object.assign(rig, { name, sql, insert, sent, stream });
}
