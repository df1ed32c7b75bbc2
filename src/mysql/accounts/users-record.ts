/**
 * What `setUsers` leaves in the attribute of the operator's account. An earlier release carries out every
 * `ensure: absent` when `digest` is not its own. So the part about drops is stored apart, for a rollback.
 */
import type { SetUsers, WantedUsers } from '../members.ts';
import { jsonIn } from '../sql/queryable.ts';

export function storedDigests(wanted: WantedUsers): { digest: string; dropsDigest: string | null } {
  const [digest = '', dropsDigest = null] = wanted.digest.split(' ');
  return { digest, dropsDigest };
}

export function parseSetUsers(json: string | null | undefined): SetUsers | undefined {
  const stored = jsonIn<SetUsers & { readonly dropsDigest?: string }>(json);
  return stored?.dropsDigest ? { ...stored, digest: `${stored.digest} ${stored.dropsDigest}` } : stored;
}
