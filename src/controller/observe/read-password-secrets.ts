/** Reads the Secrets that users name as their passwordSecret, each of them once. */
import type { Secret } from 'kubernetes-types/core/v1.d.ts';
import { SECRET_KEY, textIn } from '../../api/secret-keys-and-values.ts';
import type { GivenPassword, User } from '../../api/spec-users.ts';
import { Permanent } from '../../errors.ts';
import type { Cluster } from '../../kubernetes/client-interface.ts';
import { versionEntry } from '../../kubernetes/track-unwatched-object-versions.ts';
import { forEachConcurrently } from '../../util/for-each-concurrently.ts';

/** The maximum password length that caching_sha2_password accepts. */
const MAX_PASSWORD_BYTES = 256;

/**
 * Returns each user's password, or the reason why it cannot be used. Users without a `passwordSecret` have no
 * entry.
 */
export async function readPasswords<U extends Pick<User, 'passwordSecret'>>(
  users: readonly (readonly [namespace: string, user: U])[],
  cluster: Cluster,
  signal: AbortSignal,
): Promise<ReadonlyMap<U, GivenPassword>> {
  const found = new Map<U, GivenPassword>();
  const asking = users.flatMap(([namespace, user]) =>
    user.passwordSecret ? { namespace, user, ...user.passwordSecret } : [],
  );
  const bySecret = Map.groupBy(asking, ({ namespace, name }) => `${namespace}/${name}`);
  await forEachConcurrently([...bySecret], async ([path, same]) => {
    const [namespace = '', name = ''] = path.split('/');
    const secret = await cluster.get('Secret', namespace, name, signal).catch((error: unknown) => {
      if (error instanceof Permanent) return 'forbidden' as const;
      throw error;
    });
    const versions = secret === 'forbidden' ? {} : versionEntry('Secret', name, secret?.metadata);
    for (const { user, key = 'password' } of same)
      found.set(user, { ...passwordIn(secret, name, key), versions });
  });
  // Keep the order of the users. Otherwise a message that lists their errors would change with the order of
  // the API responses.
  return new Map(asking.map(({ user }) => [user, found.get(user) ?? {}]));
}

function passwordIn(secret: Secret | 'forbidden' | undefined, name: string, key: string): GivenPassword {
  const fault = (why: string): GivenPassword => ({ fault: `its passwordSecret ${name} ${why}` });
  if (!secret) return fault('does not exist');
  if (secret === 'forbidden') return fault('may not be read by the operator');
  // Refuse a Mysql's credentials Secret, because the spec's author could have its passwords sent to a server
  // that they control.
  if (secret.data?.[SECRET_KEY.operator]) return fault('holds the credentials of a Mysql');
  // Strip a byte order mark and trailing newlines, which editors add to files.
  const password = textIn(secret, key).replace(/^\uFEFF|[\r\n]{1,9}$/g, '');
  const isText =
    password && Buffer.byteLength(password) <= MAX_PASSWORD_BYTES && !/[\p{Cc}\uFFFD]/u.test(password);
  return isText
    ? { password }
    : fault(`needs a key ${key} with one line of UTF-8, of 1 to ${MAX_PASSWORD_BYTES} bytes`);
}
