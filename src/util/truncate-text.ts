/** Truncates text that must fit a length limit. */

/**
 * Truncates a text to a maximum length, with an ellipsis at the end. A split surrogate pair is replaced,
 * because the API server would return it changed, and every reconcile would write the text again.
 */
export const truncateText = (text: string, maxLength: number): string =>
  (text.length > maxLength ? `${text.slice(0, maxLength - 1)}…` : text).toWellFormed();
