/** Opens TLS sessions to members and poolers, with pinned certificates and a limit on the size of replies. */

import { adminPortOf } from '../../api/object-names-labels-and-ports.ts';
import { OPERATOR_USER, REPLICATION_USER } from '../../api/operator-account-names.ts';
import type { Access, Member } from '../members-interface.ts';
import { NO_TIMEOUT, Session, type SessionOptions } from './session.ts';

export interface Target {
  /** Pod name, for messages. */
  readonly name: string;
  readonly host: string;
  readonly port: number;
  readonly user: string;
  readonly password: string;
  /**
   * The SHA-256 fingerprints of the trusted certificates. Undefined accepts any, for a server that can
   * present only a certificate that it has generated itself.
   */
  readonly certificates: readonly string[] | undefined;
  /** The timeout for connecting and logging in, in milliseconds. */
  readonly connectTimeout: number;
  /** The maximum total size of the session's replies in bytes, if the default is too small. */
  readonly replyLimit?: number;
  /** True if the target is a pooler, which has no administrative interface to fall back to. */
  readonly isPooler?: boolean;
}

/** Returns a member's name and address, and the certificates to accept from it. */
export const connectionDetailsOf = (
  { name, address: host, skipCertificateCheck }: Member,
  { certificates }: Access,
): Pick<Target, 'name' | 'host' | 'certificates'> => ({
  name,
  host,
  certificates: skipCertificateCheck ? undefined : certificates,
});

/**
 * The TLS options. Node's check of names and dates is off, because certificates are pinned by fingerprint,
 * and an expired one must not lock the operator out of its members. Connections that share this object share
 * one TLS context.
 */
const SSL = { rejectUnauthorized: false, minVersion: 'TLSv1.2' };

/**
 * The default limit on the total size of a session's replies. Servers are untrusted, because the author of a
 * Mysql chooses its image, while the operator serves all namespaces. A member report takes a few thousand
 * bytes.
 */
const REPLY_LIMIT_BYTES = 512 * 1024;

/**
 * Returns the session options for a target. Statements get no default timeout, so `signal` must limit the
 * session.
 */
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
