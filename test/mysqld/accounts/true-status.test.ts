/**
 * Tests that the status conditions tell the truth. It runs random edits and faults, drawn from SEED, through
 * the whole operator on a real server. After each one, it tries the accounts and the backup bucket, and
 * compares the results with the conditions: they must name each account that fails, and none that works. The
 * actions and the checks are in support/status.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Random, SEED } from '../../support/random.ts';
import { noMysqld, without } from '../support/installation.ts';
import { install } from '../support/status/moves.ts';
import { Shop } from '../support/status/shop.ts';
import { Platform } from '../support/teams/platform.ts';
import { shuffled } from '../support/teams/teams.ts';

/** The minimum number of steps. By default, a run takes each of its random actions once. */
const STEPS = Number(process.env.STEPS ?? 0);
/**
 * MOVES limits a run to the named actions of support/status/moves.ts, in that order, to narrow a failure
 * down.
 */
const MOVES = process.env.MOVES?.split(',');
const STEPS_PER_REPORT = 50;
// Make the agent check the accounts every second. With REPEAT=10 it keeps its usual interval.
process.env.REPEAT ??= '1';

async function play(shop: Shop): Promise<void> {
  const { random, steps } = shop;
  const moves = await install(shop);
  const make = (name: string) => (moves[name] ?? assert.fail(`the moves are ${Object.keys(moves)}`))[1]();
  const names = MOVES ?? shuffled(random, Object.keys(moves));
  for (const name of names) await make(name);

  const lots = names.flatMap((name) => Array<string>(moves[name]?.[0] ?? 0).fill(name));
  for (let reported = 0; steps.log.length < STEPS;) {
    await make(random.pick(lots));
    if (steps.log.length < reported + STEPS_PER_REPORT) continue;
    reported = steps.log.length;
    const seconds = Math.round(process.uptime());
    console.error(`SEED=${SEED}: ${reported} steps, ${steps.violations.length} violations, ${seconds} s`);
  }
}

test('the status conditions stay true through random edits, rollbacks, changes by SQL and losses from the bucket', {
  skip: noMysqld || without('REVOKE IF EXISTS', '8.0.30'),
}, async (t) => {
  await using platform = await Platform.create();
  const shop = new Shop(platform, new Random(SEED));
  const { steps } = shop;
  await play(shop).catch((error: Error) => steps.violated({ what: `the run cannot go on: ${error.stack}` }));
  t.diagnostic(`SEED=${SEED}: ${steps.log.length} steps`);
  assert.ok(steps.violations.length === 0, [`SEED=${SEED}`, ...steps.violations, ...steps.log].join('\n'));
});
