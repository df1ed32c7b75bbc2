/** A minimal logger for long-running programs that cannot afford the memory of the pino library. */

/** Writes a message to stdout as one JSON line, in the same format as pino. */
export const log = (msg: string): void =>
  console.log(JSON.stringify({ level: 'info', time: new Date().toISOString(), msg }));
