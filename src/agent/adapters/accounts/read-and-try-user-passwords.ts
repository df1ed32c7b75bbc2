/** Reads the mounted passwords of spec.users, and logs in with them over the socket. */
import { readdirSync } from 'node:fs';
import { passwordKey } from '../../../api/secret-keys-and-values.ts';
import { Session } from '../../../mysql/sql/session.ts';
import type { UserPasswordsPort } from '../../tasks/accounts/watch-passwords-and-warm-cache.ts';
import { readLine } from '../pod-local-file-io.ts';
import type { PodContext } from '../shared-dependencies.ts';

const PREFIX = passwordKey('');
const STAMP =
  "SHOW GLOBAL STATUS LIKE 'Com_flush'; SELECT COUNT(*), SUM(CRC32(authentication_string)) FROM mysql.user";
/** The timeout of each login. */
const TIMEOUT_MS = 10_000;

export const userPasswordsPort = ({
  server,
  socket,
  folders: { credentials },
}: PodContext): UserPasswordsPort => ({
  passwords: () =>
    new Map(
      readdirSync(credentials)
        .filter((key) => key.startsWith(PREFIX))
        .map((key) => [key.slice(PREFIX.length), readLine(credentials, key)]),
    ),
  cacheStamp: async () => JSON.stringify(await server.results(STAMP)),
  async logIn(user, password, signal) {
    (await Session.login({ socketPath: socket, user, password, timeout: TIMEOUT_MS, signal })).close();
  },
});
