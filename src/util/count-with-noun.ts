/** Formats a count with its noun for a message. */

/** Returns "1 table" or "2 tables". The noun must form its plural with an "s". */
export const countWithNoun = (count: number, noun: string): string =>
  `${count} ${noun}${count === 1 ? '' : 's'}`;
