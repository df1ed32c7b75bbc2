/** Reads the credentials for the source in spec.follow, and connects the seed Job to it. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Permanent } from '../errors.ts';
import type { FollowSettings } from '../mysql/config/follow-settings-codec.ts';
import { QUERY_TIMEOUT_MS } from '../mysql/sql/queryable.ts';
import { Session } from '../mysql/sql/session.ts';
import type { SourceLogin } from './preflight/connection-errors.ts';

export interface Source extends SourceLogin {
  /**
   * The path of the CA that must have signed the source's certificate, or undefined to accept any
   * certificate.
   */
  readonly caFile: string | undefined;
}

const CONNECT_TIMEOUT_MS = 10_000;

/**
 * Reads the source's login from `secrets`, the folder where the Secrets of spec.follow are mounted. Throws
 * Permanent if a key is missing.
 */
export function readSourceLogin({ host, port, verifies }: FollowSettings, secrets: string): Source {
  const read = (key: string): string =>
    existsSync(join(secrets, key)) ? readFileSync(join(secrets, key), 'utf8').replace(/\n+$/, '') : '';
  const user = read('username');
  const password = read('password');
  if (!user || !password)
    throw new Permanent(
      'the Secret that spec.follow.credentialsSecret names is missing or incomplete: it needs the keys username and password',
    );
  if (verifies && !read('ca.crt'))
    throw new Permanent(
      'the Secret that spec.follow.caSecret names is missing or incomplete: it needs the key ca.crt',
    );
  return { host, port, user, password, verifies, caFile: verifies ? join(secrets, 'ca.crt') : undefined };
}

/**
 * Opens a session on the source, always with TLS. As with the mysql client's VERIFY_CA, the host name in the
 * certificate is not checked.
 */
export async function connectTo({ host, port, user, password, caFile }: Source): Promise<Session> {
  return Session.open({
    ...{ host, port, user, password },
    connectTimeout: CONNECT_TIMEOUT_MS,
    timeout: QUERY_TIMEOUT_MS,
    multipleStatements: false,
    ssl: { ca: caFile ? readFileSync(caFile) : [], rejectUnauthorized: caFile !== undefined },
  });
}
