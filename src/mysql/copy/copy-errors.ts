/**
 * The errors of a copy. Their messages never quote a row, because a user who may read the Mysql's status may
 * have no right to the data.
 */
import { Unreadable } from '../checksum/row-checksum.ts';
import { shownTable, type Table } from '../sql/catalog.ts';
import { codeOf, serverError } from '../sql/classify-errors.ts';
import { shownName } from '../sql/quote.ts';

export type Side = 'source' | 'target';

export class CopyFailed extends Error {
  override readonly name = 'CopyFailed';
  /** True if the connection to the target server was lost. The target's own log has the cause. */
  readonly targetLost: boolean;
  constructor(message: string, targetLost = false) {
    super(message);
    this.targetLost = targetLost;
  }
}

/** A driver error, tagged with the server (source or target) that it came from. */
export type SessionError = Error & { readonly side: Side };

export const isSessionError = (error: unknown): error is SessionError =>
  error instanceof Error && 'side' in error;

/** True if the server returned an SQL error, as opposed to a lost connection. */
export const isRefusal = (error: unknown): error is SessionError =>
  isSessionError(error) && serverError(error) !== undefined;

export const changedDuringCopy = (what: string): CopyFailed =>
  new CopyFailed(
    `${what} created, altered or dropped on the source during the copy: run no DDL until the state is Following`,
  );

/**
 * The error numbers that indicate concurrent DDL: an unknown database, column, table, index, routine, trigger
 * or event, or a table definition that is newer than the snapshot.
 */
const CONCURRENT_DDL_ERRORS = [1049, 1054, 1146, 1176, 1305, 1360, 1539, 1412];
const ER_INVALID_JSON_TEXT = 3140;

/**
 * Converts an error about a JSON value to a CopyFailed that names the column, and returns other errors
 * unchanged. JSON becomes invalid when the source sends an oversized value as empty text, or the target
 * truncates a value at an invalid byte.
 */
export function asJsonCopyFailure(error: unknown, table: Table): unknown {
  if (!(error instanceof Unreadable) && serverError(error) !== ER_INVALID_JSON_TEXT) return error;
  const all = table.columns.filter(({ type }) => type === 'json').map(({ name }) => name);
  const named = all.filter((name) => `${error}`.endsWith(`.${name}'.`));
  return new CopyFailed(
    `copying ${shownTable(table)} has failed at a JSON value in ${(named.length > 0 ? named : all).map(shownName).join(' or ')}: ` +
      'correct it on the source if it is not valid UTF-8, or raise max_allowed_packet there above the length of its text. A clone would keep it',
  );
}

/**
 * Converts a driver error to a CopyFailed, and returns other errors unchanged. `what` is the failed step, as
 * in "copying shop.orders".
 */
export function asCopyFailure(error: unknown, what: string): unknown {
  if (!isSessionError(error)) return error;
  const { side } = error;
  const code = codeOf(error);
  const number = serverError(error);
  if (number === undefined)
    return new CopyFailed(
      `the ${side} has vanished while ${what} (${code ?? 'no answer'})`,
      side === 'target',
    );
  if (side === 'source' && CONCURRENT_DDL_ERRORS.includes(number))
    return changedDuringCopy('definitions were');
  return new CopyFailed(`${what} has failed with error ${number}${code ? ` (${code})` : ''} of the ${side}`);
}

export const withCopyErrors = <T>(what: string, work: Promise<T>): Promise<T> =>
  work.catch((error: unknown) => Promise.reject(asCopyFailure(error, what)));
