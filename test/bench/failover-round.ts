/** One kill of a primary, timed on the survivors. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Connection } from 'mysql2/promise';
import { eventually } from '../support/eventually.ts';
import { spreadOf } from '../support/spread.ts';

/** Seconds from the kill. */
export interface Failover {
  /** A survivor calls the primary UNREACHABLE. */
  readonly suspected: number;
  /** A survivor has a view without it. */
  readonly expelled: number;
  /** The new primary has acknowledged a write. */
  readonly writable: number;
}

export const TABLE = ['CREATE DATABASE app', 'CREATE TABLE app.written (id SERIAL PRIMARY KEY)'];
export const WRITE = 'INSERT INTO app.written VALUES ()';
const VIEW =
  "SELECT COUNT(*) AS members, SUM(MEMBER_STATE = 'UNREACHABLE') AS unreachable, @@super_read_only AS fenced" +
  ' FROM performance_schema.replication_group_members';
/** Milliseconds. */
const [POLL_EVERY, TIMEOUT, DETECTOR_PERIOD] = [20, 60_000, 1_000];
const GOLDEN_RATIO = 0.618;

/** Resolves with the seconds from `began` until `isDone`, which may also reject. */
export async function secondsUntil(began: number, isDone: () => Promise<unknown>): Promise<number> {
  await eventually('a failover', TIMEOUT / 1_000, () => isDone().then(Boolean), {
    pauseMs: () => POLL_EVERY,
  });
  return (performance.now() - began) / 1_000;
}

/** Spreads the kills over the period of the group's failure detector. */
export const delayOf = (round: number): number => DETECTOR_PERIOD * (1 + ((round * GOLDEN_RATIO) % 1));

/** Writes until the kill, because silence counts from the primary's last message. */
export async function writeFor(milliseconds: number, primary: Connection): Promise<void> {
  for (const end = performance.now() + milliseconds; performance.now() < end; await pause(POLL_EVERY))
    await primary.query(WRITE);
}

export async function timeFailover(killedAt: number, survivors: readonly Connection[]): Promise<Failover> {
  let [suspected, expelled] = [Infinity, Infinity];
  const writable = await secondsUntil(killedAt, async () => {
    for (const survivor of survivors) {
      const [[view]] = (await survivor.query(VIEW)) as unknown as [Record<string, unknown>[]];
      const now = (performance.now() - killedAt) / 1_000;
      if (Number(view?.unreachable) > 0) suspected = Math.min(suspected, now);
      if (Number(view?.members) === survivors.length) expelled = Math.min(expelled, now);
      if (Number(view?.fenced) === 0) return survivor.query(WRITE);
    }
    return false;
  });
  return { suspected, expelled: Math.min(expelled, writable), writable };
}

const rounded = (seconds: number): number => Math.round(seconds * 100) / 100;

export const inWords = (times: object): string =>
  Object.entries(times)
    .map(([step, seconds]) => `${step} ${rounded(seconds)} s`)
    .join(', ');

/** By step. */
export function summaryOf<Step extends string>(rounds: readonly Readonly<Record<Step, number>>[]) {
  const steps = Object.keys(rounds[0] ?? {}) as Step[];
  return Object.fromEntries(
    steps.map((step) => {
      const { least, median, most } = spreadOf(rounds.map((round) => rounded(round[step])));
      return [step, { least, median, most }];
    }),
  );
}
