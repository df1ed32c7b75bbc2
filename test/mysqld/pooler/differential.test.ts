/**
 * The pooler's one rule: the same result as a direct connection, or an error. differential/scene.ts lists the exceptions.
 * SEED=N draws other programs, STATEMENTS=100000 makes the long run, and PROGRAM=N runs only the one that failed.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SEED } from '../../support/random.ts';
import { noMysqld, without } from '../support/installation.ts';
import { PooledServer } from '../support/pooler.ts';
import { compare, Tally } from './differential/compare.ts';
import { kindsOf, POOL_SIZE, type Program, programs } from './differential/programs.ts';
import { createSchema } from './differential/schema.ts';

const STATEMENTS = Number(process.env.STATEMENTS ?? 0);
const KINDS = kindsOf(STATEMENTS > 0);
const ONLY = Number(process.env.PROGRAM ?? 0);

/** Enough for the statements that were asked for, and for every kind to meet forced handovers. */
function chosen(): Program[] {
  const [all, missing] = [[] as Program[], new Set(KINDS)];
  let statements = 0;
  for (const program of programs(SEED)) {
    if (program.number === ONLY) return [program];
    all.push(program);
    statements += program.turns.length;
    for (const kind of program.forcesHandovers ? program.kinds : []) missing.delete(kind);
    if (!ONLY && statements >= STATEMENTS && (missing.size === 0 || all.length > KINDS.length)) break;
  }
  assert.deepEqual([...missing], [], 'some kinds were never drawn');
  return all;
}

test('a pool of two answers as direct connections do', {
  skip: noMysqld || without('probe', '8.0.0'),
}, async (t) => {
  await using servers = new AsyncDisposableStack();
  const start = async (): Promise<PooledServer> => {
    const server = servers.use(await PooledServer.create());
    await createSchema(server);
    return server;
  };
  const [direct, pooled] = await Promise.all([start(), start()]);
  await using pooler = await pooled.pooler({ serverConnections: POOL_SIZE, waitTimeoutMs: 30_000 });
  const sides = { directPort: direct.port, pooledPort: pooled.port, pooler };
  const tally = new Tally();
  const handovers = { forced: 0, natural: 0 };

  for (const program of chosen()) {
    const before = pooler.report().handovers;
    await compare(program, sides, tally).catch(({ message }: Error) =>
      assert.fail([`SEED=${SEED} PROGRAM=${program.number}, ${message}`, ...pooled.log.slice(-5)].join('\n')),
    );
    handovers[program.forcesHandovers ? 'forced' : 'natural'] += pooler.report().handovers - before;
    if (STATEMENTS > 0 && program.number % 50 === 0)
      console.log(`${tally.statements} of ${STATEMENTS} statements`);
  }

  t.diagnostic(JSON.stringify({ ...tally, handovers }));
  if (ONLY) return;
  // root's steps, and those that the pooler answers itself, take no connection
  assert.ok(handovers.forced > tally.shareable / 2, 'few handovers were forced');
  assert.ok(handovers.natural > 0, 'no client took the connection of another');
  assert.equal(pooler.report().waitTimeouts, 0);
});
