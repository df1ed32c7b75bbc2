/** Abbreviates a long list of names for a message. */

/** Lists the first few of `total` names and counts the rest: "a, b and 3 more". */
export const abbreviateList = (first: readonly string[], total: number): string =>
  first.join(', ') + (total > first.length ? ` and ${total - first.length} more` : '');
