/** Reads those rules of a client's account that the pooler must observe itself. */
import { accessDenied } from './errors.ts';
import type { SqlError } from './protocol/ok-error-and-row-packets.ts';
import type { ServerConnection } from './server-connection.ts';

export interface AccountRules {
  /**
   * The error for a client without TLS, if it may not log in. The server sees only the pooler's TLS
   * connection, so it cannot enforce REQUIRE SSL.
   */
  readonly refusalWithoutTls: SqlError | undefined;
  /** True if failed logins may lock the account. */
  readonly isLockable: boolean;
}

/** Returns the strictest rules if the account cannot be read, as with an expired password. */
export async function readAccountRules(server: ServerConnection): Promise<AccountRules> {
  const [reply] = await server.run([server.query('SHOW CREATE USER CURRENT_USER()')]);
  const definition = reply?.rows[0]?.[0] ?? '';
  const requiresTls =
    !definition.includes(' REQUIRE NONE ') || / REQUIRE (SSL|X509|SUBJECT|ISSUER|CIPHER) /.test(definition);
  return {
    refusalWithoutTls: requiresTls
      ? (reply?.response.error ?? accessDenied(server.user, 'the account requires TLS'))
      : undefined,
    isLockable: definition === '' || definition.includes(' FAILED_LOGIN_ATTEMPTS '),
  };
}
