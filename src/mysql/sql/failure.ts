/** What a failed call to a member means: whether the reconcile should try again, and in words for a person. */

import { Disconnected, type Failure, Permanent, Retryable } from '../../errors.ts';
import { messageOf } from '../../util/message-of.ts';
import { shorten } from '../../util/shorten.ts';
import type { MemberSilence } from '../members.ts';

/** Whoever answers may be a member that does not have the certificate yet, or a stranger. */
export class Unproven extends Error {
  override readonly name = 'Unproven';
  constructor() {
    super('presents a certificate that the operator does not know');
  }
}

/**
 * Errors of the server that stay when we try again (MySQL manual, server error reference): syntax, access denied, unknown variable, wrong
 * value, a password for replication of more than 32 characters.
 */
const PERMANENT: ReadonlySet<number> = new Set([1064, 1142, 1193, 1227, 1231, 3056]);

/** The server's own error number. Undefined when the connection failed, not the server. */
export const serverError = (error: unknown): number | undefined =>
  // error numbers of the operating system are negative
  error instanceof Error && 'errno' in error && Number(error.errno) > 0 ? Number(error.errno) : undefined;

/** Handles the error of a query whose rows are optional. A refusal gives no rows, and a lost connection throws. */
export const noneIfRefused = (error: unknown): [] => {
  if (serverError(error) === undefined) throw error;
  return [];
};

/** Characters of an error. MySQL's own have at most 512. */
const MOST_ERROR_CHARS = 1_000;

export function toFailure(member: string, error: unknown): Failure {
  if (error instanceof Retryable || error instanceof Permanent) return error;
  const text = `${member}: ${shorten(messageOf(error), MOST_ERROR_CHARS)}`;
  const code = serverError(error);
  if (code === undefined) return new Retryable(text, { cause: error });
  return new (PERMANENT.has(code) ? Permanent : Retryable)(text, { cause: error, code });
}

/** ER_CON_COUNT_ERROR. */
export const isCrowded = (error: unknown): boolean => serverError(error) === 1040;

/** ER_LOCK_WAIT_TIMEOUT. */
export const isLockTimeout = (error: unknown): boolean => serverError(error) === 1205;

/** The name that Node or the driver has for an error, such as ECONNREFUSED. */
export function codeOf(error: unknown): string | undefined {
  const origin = error instanceof Disconnected ? error.cause : error;
  return origin instanceof Error && 'code' in origin ? String(origin.code) : undefined;
}

/** The report about a member that gave none. */
export function silenceOf(name: string, error: unknown): MemberSilence {
  // A server that waits for a lock has let us in, and is only slow.
  if (isLockTimeout(error))
    return { answered: false, name, why: whySilent(error), lockedOut: false, slow: true };
  // A server that answers with an error (wrong password, too many connections) is running. So may be one that does not prove who it is
  const lockedOut = serverError(error) !== undefined || error instanceof Unproven;
  const crowded = isCrowded(error);
  if (codeOf(error) === 'ECONNREFUSED')
    return { answered: false, name, why: 'does not listen yet', lockedOut, busy: 'restarting' };
  return { answered: false, name, why: whySilent(error), lockedOut, ...(crowded ? { crowded } : {}) };
}

function whySilent(error: unknown): string {
  if (!(error instanceof Error)) return 'does not answer';
  if (error instanceof Unproven) return error.message;
  if (codeOf(error) === 'ER_ACCESS_DENIED_ERROR') return 'refuses the operator’s password';
  return `does not answer (${shorten(error.message, MOST_ERROR_CHARS)})`;
}
