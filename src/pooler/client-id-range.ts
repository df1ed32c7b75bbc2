/**
 * The range of the connection ids that the pooler gives its clients. It is above the ids that servers reach,
 * so a KILL that arrives at the server with such an id finds no session.
 */
import { ERRNO, untranslatedKill } from './errors.ts';
import type { SqlError } from './protocol/ok-error-and-row-packets.ts';

export const FIRST_ID = 2 ** 30;
/** The exclusive upper bound of client ids. It keeps them positive for drivers that read them as signed. */
export const IDS_END = 2 ** 31;

/**
 * Returns the pooler's refusal if this is the server's error for a KILL with a client's id. Only that error
 * shows an id that came from a parameter, an expression or a routine.
 */
export function killRefusalFor({ errno, message }: SqlError): SqlError | undefined {
  const id = errno === ERRNO.UNKNOWN_THREAD ? Number(/\d+/.exec(message)?.[0]) : 0;
  return id >= FIRST_ID && id < IDS_END ? untranslatedKill(id) : undefined;
}
