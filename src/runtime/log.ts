/** Structured logs on stdout. No code logs a secret. The redaction is there in case somebody logs a whole object one day. */
import { type DestinationStream, type Logger, pino } from 'pino';

export const createLog = (level: string, destination: DestinationStream = pino.destination(1)): Logger =>
  pino(
    {
      level,
      base: null,
      timestamp: pino.stdTimeFunctions.isoTime,
      formatters: { level: (label) => ({ level: label }) },
      redact: {
        paths: [
          'password',
          '*.password',
          '*.*.password',
          '*.data',
          '*.stringData',
          '*.authorization',
          '*.*.authorization',
        ],
        censor: '[redacted]',
      },
    },
    destination,
  );
