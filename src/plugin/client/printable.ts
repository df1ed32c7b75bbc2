/** Makes text from a database safe for a terminal. Anyone who may create a table chooses its name. */

/** Matches the characters that can move the cursor, break a line or reorder the text around them. */
const UNSAFE = /[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu;

/** Replaces unsafe characters with their JSON escapes, so that a line of JSON keeps its meaning. */
export const printable = (text: string): string =>
  text.replace(UNSAFE, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
