/** Turns a caught value into text for a log line or a message. */

/** Returns the message of an Error, or any other thrown value as a string. */
export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
