/** One short-lived TLS connection to one member, with the dialect that its server speaks. */
import type { Connection } from 'mysql2/promise';
import { Retryable } from '../../errors.ts';
import { dialectFor } from '../dialect.ts';
import type { Dialect } from '../dialects/dialect.ts';
import { connect, type Target } from './connect.ts';

export interface Session {
  readonly server: Connection;
  /** `SELECT @@version`. */
  readonly version: string;
  readonly dialect: Dialect;
  /** server_uuid. */
  readonly uuid: string;
}

/**
 * Connects, works, and always disconnects. Throws Retryable when `timeLimit` (milliseconds) or `signal` ends first; the server then still
 * finishes the statement that it has received.
 */
export async function inSession<T>(
  target: Target,
  timeLimit: number,
  signal: AbortSignal | undefined,
  work: (session: Session) => Promise<T>,
): Promise<T> {
  // loading the driver is not part of the time limit
  await import('mysql2');
  const limits = AbortSignal.any([AbortSignal.timeout(timeLimit), ...(signal ? [signal] : [])]);
  const late = () => new Retryable(`${target.name}: no answer in time`);
  if (limits.aborted) throw late();
  const ended = Promise.withResolvers<never>();
  const end = () => ended.reject(late());
  limits.addEventListener('abort', end, { once: true });
  const connecting = connect(target);
  let server: Connection | undefined;
  try {
    server = await Promise.race([connecting, ended.promise]);
    server.on('error', () => undefined);
    return await Promise.race([begin(server).then(work), ended.promise]);
  } finally {
    limits.removeEventListener('abort', end);
    if (server) server.destroy();
    else connecting.then((tooLate) => tooLate.destroy()).catch(() => undefined);
  }
}

async function begin(server: Connection): Promise<Session> {
  const [self] = await rows(server, 'SELECT @@version AS version, @@server_uuid AS uuid');
  const version = String(self?.version ?? '');
  return { server, version, dialect: dialectFor(version), uuid: String(self?.uuid ?? '') };
}

export type Row = Readonly<Record<string, unknown>>;

/** The rows that a SELECT returns. */
export async function rows(server: Connection, sql: string): Promise<Row[]> {
  const [result] = await server.query(sql);
  return Array.isArray(result) ? (result as Row[]) : [];
}

/** A column of type JSON, which some servers send as text. Undefined when it is NULL. */
export const jsonIn = <T>(value: unknown): T | undefined =>
  (typeof value === 'string' ? JSON.parse(value) : value) ?? undefined;
