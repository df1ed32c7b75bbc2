/**
 * The errors that the pooler itself sends to clients. They use MySQL's error numbers, so that drivers
 * recognise them.
 */
import {
  PIN_REASONS,
  type PinReason,
  type PoolerReport,
  WAIT_CAUSES,
  type WaitCause,
} from '../api/pooler-report.ts';
import { SqlError } from './protocol/ok-error-and-row-packets.ts';
import type { Diagnostic } from './session/classify-statement.ts';

export const ERRNO = {
  TOO_MANY_CONNECTIONS: 1040,
  BAD_HANDSHAKE: 1043,
  ACCESS_DENIED: 1045,
  UNKNOWN_COMMAND: 1047,
  SHUTDOWN: 1053,
  SYNTAX: 1064,
  UNKNOWN_THREAD: 1094,
  INIT_CONNECT_FAILED: 1184,
  TOO_MANY_OF_USER: 1203,
  USER_LIMIT: 1226,
  NOT_SUPPORTED: 1235,
  INTERRUPTED: 1317,
  TOO_MANY_STATEMENTS: 1461,
  PASSWORD_EXPIRED: 1820,
  OFFLINE_MODE: 3032,
  NEEDS_TLS: 3159,
} as const;

const poolerError = (errno: number, state: string, text: string): SqlError =>
  new SqlError(errno, state, `Pooler: ${text}`);

export const notSupported = (text: string): SqlError => poolerError(ERRNO.NOT_SUPPORTED, '42000', text);

export const badHandshake = (text: string): SqlError => poolerError(ERRNO.BAD_HANDSHAKE, '08S01', text);

export const accessDenied = (user: string, why: string): SqlError =>
  new SqlError(
    ERRNO.ACCESS_DENIED,
    '28000',
    `Access denied for user '${user.slice(0, 96)}' (pooler: ${why})`,
  );

export const needsTls = (): SqlError =>
  poolerError(
    ERRNO.NEEDS_TLS,
    'HY000',
    'connections without TLS are prohibited while require_secure_transport is ON',
  );

export const tooManyClients = (max: number): SqlError =>
  poolerError(
    ERRNO.TOO_MANY_CONNECTIONS,
    '08004',
    `this pod has ${max} clients already. Raise spec.pooler.replicas`,
  );

export const tooManyStatements = (): SqlError =>
  poolerError(
    ERRNO.TOO_MANY_STATEMENTS,
    '42000',
    'its memory for prepared statements is full. Close some, or cache fewer',
  );

export const tooManyLongStatements = (): SqlError =>
  poolerError(
    ERRNO.TOO_MANY_CONNECTIONS,
    '08004',
    'too many long statements wait for a server connection. Try again, or raise the memory limit in spec.pooler.resources',
  );

export const interrupted = (): SqlError =>
  new SqlError(ERRNO.INTERRUPTED, '70100', 'Query execution was interrupted');

export const unknownCommand = (): SqlError =>
  poolerError(
    ERRNO.UNKNOWN_COMMAND,
    '08S01',
    'unknown command. Replication and clone need a direct connection',
  );

export const untranslatedKill = (id: number): SqlError =>
  notSupported(
    `the connection id ${id} is the pooler's, and is not translated in this form of KILL. Send KILL QUERY ${id} or KILL ${id} alone, with the id as a literal`,
  );

const DIAGNOSTICS: Readonly<Record<Diagnostic, string>> = {
  'row-count': 'ROW_COUNT()',
  'found-rows': 'FOUND_ROWS()',
  warnings: 'the warnings',
};

export const diagnosticsLost = (what: Diagnostic): SqlError =>
  notSupported(
    `${DIAGNOSTICS[what]} of the previous statement cannot be read, as the pool has asked for the server connection since. Send both in one transaction or one query`,
  );

/**
 * Returns the error for a client that timed out waiting for a server connection. `lastError` is the message
 * of the last failed attempt to reach the primary, or ''.
 */
export function waitTimedOut(
  seconds: number,
  cause: WaitCause,
  pinned: PoolerReport['pinned'],
  lastError: string,
): SqlError {
  const pins = Object.entries(pinned).map(
    ([reason, count]) => `${count} by ${PIN_REASONS[reason as PinReason]}`,
  );
  const details = [
    ...(cause !== 'no-primary' && pins.length > 0 ? [`Held: ${pins.join('; ')}`] : []),
    ...(lastError ? [`Last error: ${lastError}`] : []),
  ];
  // Truncate the text, because clients limit the length of an error message.
  const text = [`no server connection within ${seconds} s: ${WAIT_CAUSES[cause]}`, ...details]
    .join('. ')
    .slice(0, 500);
  return poolerError(ERRNO.TOO_MANY_CONNECTIONS, '08004', text);
}

/**
 * True if a login failed because the server is full, starting or stopping, and not because of the
 * credentials.
 */
export const isTransient = ({ errno }: SqlError): boolean =>
  errno === ERRNO.TOO_MANY_CONNECTIONS || errno === ERRNO.SHUTDOWN || errno === ERRNO.OFFLINE_MODE;

export const isAccountFull = (error: unknown): boolean =>
  error instanceof SqlError && (error.errno === ERRNO.USER_LIMIT || error.errno === ERRNO.TOO_MANY_OF_USER);
