import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SOURCE } from '../../../test/support/binlog.ts';
import { newTimeline } from '../../mysql/group/timeline-marker-gtids.ts';
import { EMPTY } from '../../mysql/gtid.ts';
import { formatTerminationMessage } from '../job/format-termination-message.ts';
import { withRetry } from './checksum-live-data-step.ts';
import { verdictOf } from './verdict.ts';

const backup = { name: 'b1', time: '2026-12-17T03:00:00Z' };
const time = '2026-12-17T05:00:00Z';
const executed = `${SOURCE}:1-9`;
const table = (name: string, checksum?: string, schema = 'app') => ({ schema, name, checksum });
type Tables = ReturnType<typeof table>[];
const live = (tables: Tables, hadDdl = false) => ({ time, executed, tables, hadDdl });
const copy = (tables: Tables) => ({
  executed: `${executed},${newTimeline(new Date(time), EMPTY, 'copy')}:1`,
  tables,
});
const whyNot = (outcome: ReturnType<typeof verdictOf>) => {
  assert.ok('verified' in outcome && !outcome.verified.equal);
  return outcome.verified.notCompared ?? '';
};

test('a test restore passes when its table checksums equal those of the live database, even if DDL ran meanwhile, and the result counts the tables without a checksum', () => {
  const tables = [table('a', '1'), table('memory')];
  assert.deepEqual(verdictOf(backup, live(tables, true), copy(tables)), {
    verified: { ...backup, equal: { time, tables: 1, leftOut: 1 } },
  });
});

test('a test restore that differs from the live database names the tables whose checksums differ and the tables that one side lacks', () => {
  const outcome = verdictOf(
    backup,
    live([table('same', '1'), table('rows', '1'), table('engine', '1'), table('b.c', '1', 'a')]),
    copy([table('same', '1'), table('rows', '2'), table('engine'), table('c', '1', 'a.b')]),
  );
  assert.ok('failed' in outcome);
  const tables = ['app.rows', 'app.engine', 'a.`b.c`', '`a.b`.c'];
  assert.deepEqual(outcome.failed.difference, { time, backup: 'b1', count: 4, tables });
});

test("a test restore's table checksums are not compared with those of the live database when the two were taken at different GTID sets", () => {
  const tables = [table('a', '1')];
  const outcome = verdictOf(backup, live(tables), { executed: `${SOURCE}:1-8`, tables });
  assert.match(whyNot(outcome), /other transactions/);
});

test('a test restore whose tables differ from the live database is reported as "not compared" instead of failed if DDL ran while the live checksums were read', () => {
  assert.match(whyNot(verdictOf(backup, live([table('a', '1')], true), copy([]))), /^DDL ran.*app\.a$/);
});

test("when a test restore is compared with the live database, an unreadable table is neither equal nor different, and does not hide other tables' differences", () => {
  const long = { ...table('long'), unreadable: 'too long' };
  const outcome = verdictOf(backup, live([long]), copy([table('long', '1')]));
  assert.equal(whyNot(outcome), 'app.long has no checksum: too long');
  assert.ok('failed' in verdictOf(backup, live([long, table('a', '1')]), copy([long])));
});

test("a test restore's result with thousands of differing tables fits into one container's share of Kubernetes' termination message limit", () => {
  const tables = Array.from({ length: 5_000 }, (_, at) => table(`${'表'.repeat(60)}${at}`, '1'));
  for (const hadDdl of [false, true]) {
    const text = formatTerminationMessage(verdictOf(backup, live(tables, hadDdl), copy([])));
    assert.ok(Buffer.byteLength(text) < (12 * 1_024) / 7);
    assert.match(text, /and 4998 more/);
  }
});

test("a test restore reads the live database's table checksums a second time, but not a third, when DDL or an error disturbs the reading", async () => {
  const job = { clock: () => new Date(0), say: () => undefined, signal: new AbortController().signal };
  const good = live([]);
  const doubtful = live([], true);
  const lost = new Error('connection lost');
  const after = (...attempts: (typeof good | Error)[]) =>
    withRetry(async (attempt) => {
      const result = attempts[attempt] ?? assert.fail();
      if (result instanceof Error) throw result;
      return result;
    }, job);
  assert.equal(await after(lost, good), good);
  assert.equal(await after(doubtful, good), good);
  assert.equal(await after(doubtful, lost), doubtful);
  assert.deepEqual(await after(lost, lost, good), {
    why: 'the live data could not be read: connection lost',
  });
});

test('a test restore does not read the live data again after a whole day was too short for them', async () => {
  let days = 0;
  const clock = () => new Date(days * 86_400_000);
  const read = (): Promise<never> => {
    days += 1;
    return Promise.reject(new Error('db-1: no answer in time'));
  };
  const result = await withRetry(read, { clock, say: () => undefined, signal: new AbortController().signal });
  assert.match('why' in result ? result.why : '', /cannot be read within 24 hours/);
  assert.equal(days, 1);
});
