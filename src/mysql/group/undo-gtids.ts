/**
 * Identifies the transactions of `kubectl mysql undo`, which the primary commits under UUIDs of their own.
 */

/** The first digits of each such UUID, which spell "undo" in ASCII. */
const PREFIX = '756e646f';

/** Returns the UUID for 22 hexadecimal digits. Its version is 5, because 7, 8 and 9 have other meanings. */
export const undoUuid = (hex: string): string =>
  `${PREFIX}-${hex.slice(0, 4)}-5${hex.slice(4, 7)}-8${hex.slice(7, 10)}-${hex.slice(10, 22)}`;

export const isUndoUuid = (source: string): boolean => source.startsWith(`${PREFIX}-`);
