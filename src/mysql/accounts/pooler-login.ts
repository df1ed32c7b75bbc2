/** A login through a pooler's pod. A pod that is ready has only proven that it listens. */
import { shorten } from '../../util/shorten.ts';
import type { Access } from '../members.ts';
import { serverError } from '../sql/failure.ts';
import { onMember } from '../sql/member.ts';

export type PoolerLogin =
  | { readonly is: 'served' }
  /** The pooler has answered with an error. */
  | { readonly is: 'refused'; readonly why: string }
  | { readonly is: 'unanswered' };

/** Milliseconds. */
const TIMEOUT = 2_000;

export async function logInThrough(
  host: string,
  port: number,
  { operator, certificates }: Access,
  signal: AbortSignal,
): Promise<PoolerLogin> {
  const target = {
    name: 'pooler',
    isPooler: true,
    host,
    port,
    ...operator,
    certificates,
    connectTimeout: TIMEOUT,
  };
  try {
    // A demoted primary spares the operator's sessions, so this one must not stay in the pool
    await onMember(target, TIMEOUT, signal, ({ server }) =>
      server.query('KILL CONNECTION_ID()').catch(() => undefined),
    );
    return { is: 'served' };
  } catch (error) {
    return serverError(error) === undefined
      ? { is: 'unanswered' }
      : { is: 'refused', why: shorten((error as Error).message, 500) };
  }
}
