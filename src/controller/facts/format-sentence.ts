/** Formats texts from servers and programs for use in status messages. */

/** Adds a full stop to a quoted message that lacks one, so that another sentence can follow it. */
export const sentence = (text: string): string => (/[.!?]$/.test(text) ? text : `${text}.`);
