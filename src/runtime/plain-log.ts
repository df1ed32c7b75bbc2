/** A log line in pino's format, for the programs that stay up and cannot spare pino's memory. */
export const log = (msg: string): void =>
  console.log(JSON.stringify({ level: 'info', time: new Date().toISOString(), msg }));
