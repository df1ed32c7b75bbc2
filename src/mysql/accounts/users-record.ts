/**
 * What `setUsers` leaves in the attribute of the operator's account. An earlier release carries out every
 * `ensure: absent` when `digest` is not its own. So the part about drops is stored apart, for a rollback.
 */

import { OPERATOR_USER } from '../../api/accounts.ts';
import type { SetUsers, WantedUsers } from '../members.ts';
import type { MemberSession } from '../sql/member.ts';
import { jsonIn } from '../sql/queryable.ts';

export function storedDigests(wanted: WantedUsers): { digest: string; dropsDigest: string | null } {
  const [digest = '', dropsDigest = null] = wanted.digest.split(' ');
  return { digest, dropsDigest };
}

export function parseSetUsers(json: string | null | undefined): SetUsers | undefined {
  const stored = jsonIn<SetUsers & { readonly dropsDigest?: string }>(json);
  return stored?.dropsDigest ? { ...stored, digest: `${stored.digest} ${stored.dropsDigest}` } : stored;
}

/**
 * The character set and collation of each entry of spec.databases as they were last applied, as SQL options.
 * They have a key of their own in the attribute, so that a member's report need not carry them.
 */
export async function readAppliedOptions({ server }: MemberSession): Promise<Map<string, string>> {
  const stored = await server.value(
    `SELECT ATTRIBUTE->'$.databaseOptions' FROM information_schema.USER_ATTRIBUTES WHERE USER = '${OPERATOR_USER}' AND HOST = '%'`,
  );
  return new Map(jsonIn<[string, string][]>(stored));
}
