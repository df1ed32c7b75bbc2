/** Runs in a pod. Each visit of the JSON on standard input connects once and writes a row. Prints what became of them. */
import { json } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { type ConnectionOptions, createConnection } from 'mysql2/promise';

export interface Visit {
  readonly options: ConnectionOptions;
  readonly sql: string;
  /** Milliseconds. */
  readonly delay: number;
}

export interface Visited {
  /** Milliseconds since 1970. */
  readonly began: number;
  /** From connect to the answer. */
  readonly seconds: number;
  readonly error?: string;
}

async function visit({ options, sql, delay }: Visit): Promise<Visited> {
  await pause(delay);
  const began = Date.now();
  try {
    const connection = await createConnection({ connectTimeout: 60_000, ...options });
    await connection.query(sql);
    const seconds = (Date.now() - began) / 1_000;
    await connection.end();
    return { began, seconds };
  } catch (error) {
    return { began, seconds: (Date.now() - began) / 1_000, error: String(error) };
  }
}

void json(process.stdin).then(async (visits) =>
  console.log(JSON.stringify(await Promise.all((visits as Visit[]).map(visit)))),
);
