/** Runs work in a time-limited session on a member, whose version and SQL dialect are detected first. */

import { Retryable } from '../../errors.ts';
import { anySignal } from '../../util/any-signal.ts';
import { dialectFor } from '../dialect-for-version.ts';
import type { Dialect } from '../dialects/dialect.ts';
import { connect, type Target } from './connect.ts';
import { loadDriver } from './driver.ts';
import type { Session } from './session.ts';

export interface MemberSession {
  readonly server: Session;
  /** The server's `@@version`. */
  readonly version: string;
  readonly dialect: Dialect;
  /** The server's `@@server_uuid`. */
  readonly uuid: string;
}

/**
 * Connects, runs `work` and always disconnects. Throws Retryable if `timeLimit` (ms) passes or `signal`
 * aborts first.
 */
export async function withMemberSession<T>(
  target: Target,
  timeLimit: number,
  signal: AbortSignal | undefined,
  work: (session: MemberSession) => Promise<T>,
): Promise<T> {
  // Load the driver first, so that loading does not count towards the timeout.
  await loadDriver();
  const limits = anySignal([AbortSignal.timeout(timeLimit), ...(signal ? [signal] : [])]);
  const late = () => new Retryable(`${target.name}: no answer in time`);
  if (limits.aborted) throw late();
  const ended = Promise.withResolvers<never>();
  const end = () => ended.reject(late());
  limits.addEventListener('abort', end, { once: true });
  const run = async (): Promise<T> => {
    using server = await connect(target, limits);
    return await work(await identify(server));
  };
  try {
    return await Promise.race([ended.promise, run()]);
  } finally {
    limits.removeEventListener('abort', end);
  }
}

async function identify(server: Session): Promise<MemberSession> {
  const [self] = await server.rows('SELECT @@version AS version, @@server_uuid AS uuid');
  const version = self?.version ?? '';
  return { server, version, dialect: dialectFor(version), uuid: self?.uuid ?? '' };
}
