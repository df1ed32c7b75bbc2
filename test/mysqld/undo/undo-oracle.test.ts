/**
 * Compares undo with twins that never had the mistakes, in HISTORIES seeded histories. One undo reverts the
 * mistakes of up to 25 of them.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatGtidSet, parseGtidSet, subtract } from '../../../src/mysql/gtid.ts';
import { Random, SEED } from '../../support/random.ts';
import { columnTypes } from '../support/copy-values.ts';
import { atLeast, noMysqld, without } from '../support/installation.ts';
import { Scene } from '../support/undo/scene.ts';
import { Twins } from '../support/undo/twins.ts';

const HISTORIES = Number(process.env.HISTORIES ?? 10);
/** The number of the first history, to repeat one that has failed. */
const FIRST = Number(process.env.FIRST ?? 0);
const AT_ONCE = 25;
/** The values leave out surrogates, which an undo refuses. */
const TYPES = columnTypes(['utf8mb4', 'latin1', 'utf16', 'sjis'], atLeast('9.0.0')).map((type) => ({
  ...type,
  edges: type.edges.filter((value) => !value.startsWith('_ucs2')),
}));
/** Ten histories together use every type. */
const TYPES_IN_ONE = Math.ceil(TYPES.length / 10);

test('after an undo, no later write is lost, and each difference from the twin is a reported conflict or depends on the mistake', {
  skip: noMysqld || without('undo', '8.0.23'),
  timeout: Number.POSITIVE_INFINITY,
}, async () => {
  await using scene = await Scene.create(1);
  const db = await scene.connect();
  const executed = async () => {
    const [rows] = await db.query('SELECT @@global.gtid_executed AS executed');
    return parseGtidSet((rows as { executed: string }[])[0]?.executed ?? '');
  };
  const gtidsOf = async (work: () => Promise<unknown>) => {
    const before = await executed();
    await work();
    return formatGtidSet(subtract(await executed(), before));
  };
  await db.query("SET sql_mode = 'ALLOW_INVALID_DATES', time_zone = '+00:00'");
  const counts = { histories: 0, equal: 0, independent: 0, rows: 0, conflicts: 0 };
  const failures: string[] = [];
  for (let first = FIRST; first < HISTORIES; first += AT_ONCE) {
    const all = Array.from({ length: Math.min(AT_ONCE, HISTORIES - first) }, (_, at) => {
      const types = [...TYPES, ...TYPES]
        .slice(((first + at) * TYPES_IN_ONE) % TYPES.length)
        .slice(0, TYPES_IN_ONE);
      return new Twins(db, first + at, new Random(`${SEED} ${first + at}`), types);
    });
    for (const twins of all) await twins.create();
    await scene.backUp();
    for (const twins of all) await twins.play(gtidsOf);
    await using job = await scene.undo(all.flatMap(({ gtids }) => gtids).filter(Boolean));
    const { tables } = await job.confirm({ skipsConflicts: true });
    const conflicts = await job.conflicts();
    counts.rows += tables.reduce((sum, { putBack, remove, change }) => sum + putBack + remove + change, 0);
    counts.conflicts += conflicts.length;
    for (const twins of all) {
      const violations = await twins.violations(conflicts);
      const isEqual = await twins.equalsTwin();
      if (twins.isIndependent && !isEqual)
        violations.push('no later write depends on the mistake, but the twin differs');
      const own = conflicts
        .filter(({ database }) => database === twins.live)
        .map(({ table, key, conflict }) => `${table} ${Object.values(key)} ${conflict}`);
      if (violations.length > 0)
        failures.push([`SEED=${SEED}, ${twins.live}:`, ...violations, ...own, ...twins.log].join('\n'));
      counts.histories += 1;
      counts.equal += Number(isEqual);
      counts.independent += Number(twins.isIndependent);
      await twins.drop();
    }
  }
  db.destroy();
  console.log(`SEED=${SEED}: ${JSON.stringify(counts)}`);
  assert.ok(
    failures.length === 0,
    `${failures.length} histories have failed:\n${failures.slice(0, 5).join('\n\n')}`,
  );
  for (const [what, count] of Object.entries(counts)) assert.ok(count > 0, `no ${what}`);
});
