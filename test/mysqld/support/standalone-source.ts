/** Starts the server whose backups and binary log a test restores. */
import { newTimeline } from '../../../src/mysql/group/timeline-marker-gtids.ts';
import { EMPTY, formatGtidSet } from '../../../src/mysql/gtid.ts';
import { CONFIG } from './bucket.ts';
import { executedOn } from './content.ts';
import { signal, writable } from './defaults.ts';
import { ACCESS, answers, type Machine, membersOf } from './group.ts';
import type { Pod } from './pod.ts';

/** Returns a standalone member with the empty database `app`. It syncs nothing, so that it fills quickly. */
export async function standaloneSource(machine: Machine): Promise<Pod> {
  const source = await machine.prepared(0);
  await source.configure(CONFIG);
  source.start();
  await answers(source);
  const expected = formatGtidSet(await executedOn(source));
  const history = newTimeline(new Date(), EMPTY, 'the first one');
  await membersOf(source).bootstrap(source.member, ACCESS, { expected, history, standalone: true }, signal);
  await writable(source);
  await source.sql(
    'CREATE DATABASE app',
    'SET GLOBAL sync_binlog = 0, GLOBAL innodb_flush_log_at_trx_commit = 0',
  );
  return source;
}
