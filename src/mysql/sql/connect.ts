/**
 * A TLS connection to one member that has proven who it is. Over TLS, the password goes in clear to whoever answers, and that may be a stranger: a pod
 * that got the address of one that is gone. So the certificate is looked at before anything else is said.
 */
import type { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import type { Connection as Driver } from 'mysql2';
import type { Connection } from 'mysql2/promise';
import type { Access, Member } from '../members.ts';
import { bounded } from './bounds.ts';
import { ignoringServerCharset } from './encoding.ts';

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
}

/** How a member is reached, and what it has to show. */
export const placeOf = (
  { name, address: host, provesNothing }: Member,
  { certificates }: Access,
): Pick<Target, 'name' | 'host' | 'certificates'> => ({
  name,
  host,
  certificates: provesNothing ? undefined : certificates,
});

/** Whoever answers may be a member that does not have the certificate yet, or a stranger. */
export class Unproven extends Error {
  override readonly name = 'Unproven';
  constructor() {
    super('presents a certificate that the operator does not know');
  }
}

/**
 * Node would judge names and dates. An expired certificate proves as much as before, and must not cost the operator its members. Connections that
 * share this object share one TLS context.
 */
const SSL = { rejectUnauthorized: false, minVersion: 'TLSv1.2' };

export async function connect({ name: _, certificates, replyLimit, ...target }: Target): Promise<Connection> {
  // Loaded on demand: a reconcile without members does not need the driver, and every millisecond counts in a cold start
  const { createConnection } = await import('mysql2');
  const options = {
    ...target,
    multipleStatements: false,
    // We prepare none. The driver allocates its cache for them with each connection: half a megabyte by default
    maxPreparedStatements: 1,
    // or it captures a stack for each query
    trace: false,
    ssl: SSL,
  };
  const server = bounded(
    (bounds) => ignoringServerCharset(createConnection({ ...options, ...bounds })),
    replyLimit,
  );
  neverResume(server);
  if (certificates) demandProof(server, certificates);
  const { promise, resolve, reject } = Promise.withResolvers<Connection>();
  server.once('connect', () => resolve(server.promise()));
  server.once('error', (error) => {
    server.on('error', () => undefined);
    server.destroy();
    reject(error);
  });
  return promise;
}

/** The driver has these two, and its types do not tell. */
interface Inside {
  readonly stream: Duplex;
  startTLS(done: (error?: Error) => void): void;
}

/** The driver would keep TLS sessions beside the shared context. In a resumed one, a server shows no certificate. */
function neverResume(server: Driver): void {
  const inside = server as unknown as Inside;
  const start = inside.startTLS;
  if (typeof start !== 'function') throw new Error('this version of mysql2 starts TLS elsewhere');
  inside.startTLS = (done) => {
    start.call(inside, done);
    inside.stream.removeAllListeners('session');
  };
}

/** The driver goes on with the password only when TLS has started without an error. */
function demandProof(server: Driver, certificates: readonly string[]): void {
  const inside = server as unknown as Inside;
  const start = inside.startTLS;
  inside.startTLS = (done) =>
    start.call(inside, (error) => {
      const { stream } = inside;
      const shown = stream instanceof TLSSocket ? stream.getPeerX509Certificate()?.fingerprint256 : undefined;
      const isProven = shown !== undefined && certificates.includes(shown);
      done(error ?? (isProven ? undefined : new Unproven()));
    });
}
