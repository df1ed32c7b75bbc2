/** How a copy fails. Whoever may read the status need not know the data, so a message never quotes a row. */
import { Unreadable } from '../../mysql/checksum/sum.ts';
import { shownTable, type Table } from '../../mysql/sql/catalog.ts';
import { codeOf, serverError } from '../../mysql/sql/failure.ts';
import { shownName } from '../../mysql/sql/quote.ts';

export type Side = 'source' | 'target';

export class CopyFailed extends Error {
  override readonly name = 'CopyFailed';
  /** The target has ended, and its own log says why. */
  readonly targetLost: boolean;
  constructor(message: string, targetLost = false) {
    super(message);
    this.targetLost = targetLost;
  }
}

/** An error of the driver, with the server that it came from. */
export type SessionError = Error & { readonly side: Side };

export const isSessionError = (error: unknown): error is SessionError =>
  error instanceof Error && 'side' in error;

/** Whether the server has refused a statement, and is still there. */
export const isRefusal = (error: unknown): error is SessionError =>
  isSessionError(error) && serverError(error) !== undefined;

export const changedDuringCopy = (what: string): CopyFailed =>
  new CopyFailed(
    `${what} created, altered or dropped on the source during the copy: run no DDL until the state is Following`,
  );

/** No such database, column, table, index, routine, trigger or event; a definition that is newer than the snapshot. */
const SIGNS_OF_DDL = [1049, 1054, 1146, 1176, 1305, 1360, 1539, 1412];
const ER_INVALID_JSON_TEXT = 3140;

/** The source sends a value that is too long as an empty text, and the target cuts one at an invalid byte. Other errors pass. */
export function ofJsonValue(error: unknown, table: Table): unknown {
  if (!(error instanceof Unreadable) && serverError(error) !== ER_INVALID_JSON_TEXT) return error;
  const all = table.columns.filter(({ type }) => type === 'json').map(({ name }) => name);
  const named = all.filter((name) => `${error}`.endsWith(`.${name}'.`));
  return new CopyFailed(
    `copying ${shownTable(table)} has failed at a JSON value in ${(named.length > 0 ? named : all).map(shownName).join(' or ')}: ` +
      'correct it on the source if it is not valid UTF-8, or raise max_allowed_packet there above the length of its text. A clone would keep it',
  );
}

/** `what` is the step that has failed, as in "copying shop.orders". */
export function explained(error: unknown, what: string): unknown {
  if (!isSessionError(error)) return error;
  const { side } = error;
  const code = codeOf(error);
  const number = serverError(error);
  if (number === undefined)
    return new CopyFailed(
      `the ${side} has vanished while ${what} (${code ?? 'no answer'})`,
      side === 'target',
    );
  if (side === 'source' && SIGNS_OF_DDL.includes(number)) return changedDuringCopy('definitions were');
  return new CopyFailed(`${what} has failed with error ${number}${code ? ` (${code})` : ''} of the ${side}`);
}

export const during = <T>(what: string, work: Promise<T>): Promise<T> =>
  work.catch((error: unknown) => Promise.reject(explained(error, what)));
