/** Runs a program on two equal servers in step, directly on one and through a pooler on the other. */
import assert from 'node:assert/strict';
import type { Pooler } from '../../../../src/pooler/pooler.ts';
import { Client } from './client.ts';
import type { Program, Turn } from './programs.ts';
import { CLIENTS, REFILL, TABLES } from './schema.ts';
import { asRoot, type Outcome, type Refusal, type Seat, type Step } from './steps.ts';
import { ConnectionLost } from './wire.ts';

const ROOT = { user: 'root', password: '', database: '', collation: 255 };
const REFUSED = /^error 1235 #42000 Pooler:/;
/** Of the other clients, a failure shows only the steps among the last so many. */
const RECENT_TURNS = 12;

export interface Sides {
  readonly directPort: number;
  /** Of the server behind the pooler. */
  readonly pooledPort: number;
  readonly pooler: Pick<Pooler, 'sqlPort' | 'report' | 'releaseIdle'>;
}

export class Tally {
  statements = 0;
  /** Answers after which the pooler had to give the connection up. */
  shareable = 0;
  readonly refused: Record<Refusal, number> = { diagnostics: 0, 'no-database': 0 };
}

class Side implements AsyncDisposable {
  readonly #root: Client;
  readonly #seats: readonly Seat[];

  constructor(serverPort: number, port: number) {
    const root = new Client(serverPort, { capabilities: [] });
    [this.#root, this.#seats] = [root, CLIENTS.map(() => ({ port, root, isDirect: port === serverPort }))];
  }

  async refill(): Promise<void> {
    await this.#root.logIn(ROOT);
    for (const sql of REFILL) assert.match(`${(await this.#root.query(sql)).lines}`, /^ok/);
  }

  run(client: number, step: Step): Promise<Outcome> {
    return step.run(this.#seats[client] ?? assert.fail()).catch((error: unknown) => {
      if (error instanceof ConnectionLost) return { lines: ['lost'], tracked: [] };
      throw error;
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const client of [this.#root, ...this.#seats.map((seat) => seat.client)]) client?.wire.destroy();
  }
}

/** Throws at the first difference, with the program so far. */
export async function compare(program: Program, sides: Sides, tally: Tally): Promise<void> {
  const { pooler } = sides;
  await using direct = new Side(sides.directPort, sides.directPort);
  await using pooled = new Side(sides.pooledPort, pooler.sqlPort);
  await Promise.all([direct.refill(), pooled.refill()]);

  async function play({ client, step, wasInterrupted }: Pick<Turn, 'client' | 'step' | 'wasInterrupted'>) {
    const [actual, early] = await Promise.all([
      pooled.run(client, step),
      step.refusal ? undefined : direct.run(client, step),
    ]);
    // a refused statement has not run, so the direct side leaves it out
    if (step.refusal && wasInterrupted && REFUSED.test(`${actual.lines[0]}`)) tally.refused[step.refusal]++;
    else assertSame(actual, early ?? (await direct.run(client, step)));
  }

  async function handOver({ mostPinned, mayBePinned }: Turn): Promise<void> {
    await pooler.releaseIdle();
    const { pinned } = pooler.report();
    const count = Object.values(pinned).reduce((sum, clients) => sum + clients, 0);
    assert.ok(count <= mostPinned, `a clean session is pinned: ${JSON.stringify(pinned)}`);
    if (!mayBePinned) tally.shareable++;
  }

  for (const [at, turn] of program.turns.entries())
    try {
      await play(turn);
      tally.statements++;
      if (program.forcesHandovers && turn.isInterruptible) await handOver(turn);
    } catch (cause) {
      throw new Error(
        `${turn.kind}: ${(cause as Error).message}\n${listing(program.turns.slice(0, at + 1))}`,
      );
    }
  for (const table of TABLES)
    await play({ client: 0, step: asRoot(`SELECT * FROM ${table} ORDER BY id`), wasInterrupted: false });
}

function assertSame(actual: Outcome, expected: Outcome): void {
  const only = (side: string, own: Outcome, other: Outcome): string[] =>
    own.lines
      .filter((line, at) => line !== other.lines[at])
      .slice(0, 6)
      .map((line) => `  ${side} ${line}`);
  const differences = [
    ...only('direct:', expected, actual),
    ...only('pooled:', actual, expected),
    ...expected.tracked
      .filter((change) => !actual.tracked.includes(change))
      .map((change) => `  not tracked: ${change}`),
  ];
  assert.ok(differences.length === 0, `the answers differ\n${differences.join('\n')}`);
}

/** The last client's steps since it connected, and the recent ones of the others. */
function listing(turns: readonly Turn[]): string {
  const last = turns.at(-1)?.client;
  const since = turns.findLastIndex(
    ({ client, step }) => client === last && step.label.startsWith('connect'),
  );
  return turns
    .filter(({ client }, at) => (client === last && at >= since) || at >= turns.length - RECENT_TURNS)
    .map(({ client, step }) => `  client ${client}: ${step.label.slice(0, 220)}`)
    .join('\n');
}
