/** Maps a failed connection to a follower's source to the error number that the mysql client would report. */
import { serverError } from '../sql/classify-errors.ts';

/** The error numbers of the mysql client (MySQL manual, Client Error Message Reference). */
export const CLIENT_ERROR = { connection: 2003, unknownHost: 2005, tls: 2026, malformed: 2027, plugin: 2059 };

/** Returns the MySQL error number for an error of the driver, or for an error whose `cause` is one. */
export function errorNumberOf(error: unknown): number {
  if (error instanceof SyntaxError) return CLIENT_ERROR.malformed;
  const driver = (error instanceof Error && error.cause) || error;
  const { code = '', message = '' } = (driver ?? {}) as Partial<NodeJS.ErrnoException>;
  if (/SSL|TLS/.test(code)) return CLIENT_ERROR.tls;
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') return CLIENT_ERROR.unknownHost;
  if (/AUTH_SWITCH|CLEAR_PASSWORD/.test(code)) return CLIENT_ERROR.plugin;
  if (message.startsWith('its repl')) return CLIENT_ERROR.malformed;
  return serverError(error) ?? serverError(driver) ?? CLIENT_ERROR.connection;
}
