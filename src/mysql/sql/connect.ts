import { OPERATOR_USER, REPLICATION_USER } from '../../api/accounts.ts';
import { adminPortOf } from '../../api/names.ts';
import type { Access, Member } from '../members.ts';
import { NO_TIMEOUT, Session, type SessionOptions } from './session.ts';

export interface Target {
  /** Pod name, for messages. */
  readonly name: string;
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
  /** SHA-256 of the certificates that it may show. Undefined: any, as its server can show only one that it has made itself. */
  readonly certificates: readonly string[] | undefined;
  /** Milliseconds for the connection alone. */
  readonly connectTimeout: number;
  /** Bytes of all replies together, where the default is too few. */
  readonly replyLimit?: number;
  /** It has no administrative interface. */
  readonly isPooler?: boolean;
}

/** How a member is reached, and what it has to show. */
export const placeOf = (
  { name, address: host, skipCertificateCheck }: Member,
  { certificates }: Access,
): Pick<Target, 'name' | 'host' | 'certificates'> => ({
  name,
  host,
  certificates: skipCertificateCheck ? undefined : certificates,
});

/**
 * Node would judge names and dates. An expired certificate proves as much as before, and must not cost the operator its members. Connections that
 * share this object share one TLS context.
 */
const SSL = { rejectUnauthorized: false, minVersion: 'TLSv1.2' };

/**
 * The author of a Mysql chooses its image, and the functions serve all namespaces. A member's report has a few
 * thousand bytes.
 */
const REPLY_LIMIT_BYTES = 512 * 1024;

/** Statements have no timeout but their own: `signal` limits the session. */
export const sessionOptionsOf = (
  { name: _, isPooler, ...target }: Target,
  signal?: AbortSignal,
): SessionOptions => ({
  ...target,
  replyLimit: target.replyLimit ?? REPLY_LIMIT_BYTES,
  multipleStatements: false,
  ssl: SSL,
  ...(!isPooler &&
    [OPERATOR_USER, REPLICATION_USER].includes(target.user) && {
      admin: () => ({ host: target.host, port: adminPortOf(target.port) }),
    }),
  timeout: NO_TIMEOUT,
  signal,
});

export const connect = (target: Target, signal?: AbortSignal): Promise<Session> =>
  Session.open(sessionOptionsOf(target, signal));
