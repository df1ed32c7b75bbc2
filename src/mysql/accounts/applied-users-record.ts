/**
 * Encodes and parses the record of the spec.users and spec.databases that were last applied. It is stored in
 * the JSON attribute of the operator's MySQL account.
 *
 * Legacy (data of ab5f151): After a rollback, that release would repeat every `ensure: absent` if the stored
 * digest of the users differed from its own, so the digest of the drop requests is stored separately.
 */

import { OPERATOR_USER } from '../../api/operator-account-names.ts';
import type { SetUsersResult, WantedUsers } from '../members-interface.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { jsonIn } from '../sql/queryable.ts';

export function storedDigests(wanted: WantedUsers): { digest: string; dropsDigest: string | null } {
  const [digest = '', dropsDigest = null] = wanted.digest.split(' ');
  return { digest, dropsDigest };
}

export function parseAppliedUsersRecord(json: string | null | undefined): SetUsersResult | undefined {
  const stored = jsonIn<SetUsersResult & { readonly dropsDigest?: string }>(json);
  return stored?.dropsDigest ? { ...stored, digest: `${stored.digest} ${stored.dropsDigest}` } : stored;
}

/**
 * Returns the CHARACTER SET and COLLATE clauses that were last applied to each entry of spec.databases. They
 * have their own key in the attribute of the operator's account, so that member reports need not carry them.
 */
export async function readAppliedOptions({ server }: MemberSession): Promise<Map<string, string>> {
  const stored = await server.value(
    `SELECT ATTRIBUTE->'$.databaseOptions' FROM information_schema.USER_ATTRIBUTES WHERE USER = '${OPERATOR_USER}' AND HOST = '%'`,
  );
  return new Map(jsonIn<[string, string][]>(stored));
}
