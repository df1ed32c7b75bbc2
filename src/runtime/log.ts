/**
 * Creates the structured logger, which writes to stdout. No code logs a secret, so the redaction is only a
 * safeguard against logging a whole object by mistake.
 */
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
