/**
 * Encodes and parses the record of the spec.users and spec.databases that were last applied. It is stored in
 * the JSON attribute of the operator's MySQL account.
 *
 * Legacy (data of ab5f151): After a rollback, that release would repeat every `ensure: absent` if the stored
 * digest of the users differed from its own, so the digest of the drop requests is stored separately.
 */

import { OPERATOR_USER } from '../../api/operator-account-names.ts';
import type { Grant, SetUsersResult, WantedUsers } from '../members-interface.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { jsonIn } from '../sql/queryable.ts';

/**
 * Splits the request's digest into its two stored parts: that of the entries, and that of the drop requests.
 */
export function storedDigests(wanted: WantedUsers): { digest: string; dropsDigest: string | null } {
  const [digest = '', dropsDigest = null] = wanted.digest.split(' ');
  return { digest, dropsDigest };
}

export function parseAppliedUsersRecord(json: string | null | undefined): SetUsersResult | undefined {
  const stored = jsonIn<SetUsersResult & { readonly dropsDigest?: string }>(json);
  return stored?.dropsDigest ? { ...stored, digest: `${stored.digest} ${stored.dropsDigest}` } : stored;
}

export async function readAppliedUsers({
  server,
  dialect,
}: MemberSession): Promise<SetUsersResult | undefined> {
  const [row] = dialect.users ? await server.rows(dialect.users) : [];
  return parseAppliedUsersRecord(row?.users);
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

/** What the operator last applied to the account of one user of spec.users. */
export interface AppliedUser {
  readonly name: string;
  /**
   * A keyed digest of the password that the operator set. It is undefined if the server has refused every
   * password for this user so far.
   */
  readonly password?: string | undefined;
  /** A digest of the declared grants. It is undefined until the first update of the account has finished. */
  readonly grants?: string | undefined;
  readonly limit?: number | undefined;
  /** The declared privileges that are not granted yet, because of a missing table, a lock or a refusal. */
  readonly pending?: readonly Grant[];
}

/**
 * The record of what the operator last applied to each user. A difference between the spec and this record is
 * an edit, which the operator applies. Any other difference was made by SQL, and is only reported.
 *
 * The record is kept in the attribute of the operator's account, because a user could forge its own attribute
 * to get access back.
 */
export interface AppliedAccounts {
  /**
   * The digest of spec.users and spec.databases for which this record was written. If the digest under the
   * attribute's key `users` differs, an older release has applied another spec since, and the record is
   * outdated.
   */
  readonly digest: string;
  /** The uid of the Mysql that wrote the record. */
  readonly mysql?: string | undefined;
  /** Identifies the key with which the digests of the passwords were made (`WantedUsers.keyId`). */
  readonly keyId?: string | undefined;
  /**
   * The checksum that the accounts had when `setUsers` last began to change them. The operator retries a
   * failed repair only after the checksum has changed, so that it does not repeat a refused statement
   * forever.
   */
  readonly tried: string;
  readonly users: readonly AppliedUser[];
}

/**
 * Returns the record of the applied accounts, or undefined if there is no current one.
 *
 * Legacy (data of b9a49cb): That release neither writes nor updates this record, so it is missing after an
 * upgrade, and outdated after a rollback during which the spec was edited.
 */
export async function readAppliedAccounts({ server }: MemberSession): Promise<AppliedAccounts | undefined> {
  const stored = await server.value(
    `SELECT ATTRIBUTE->'$.accounts' FROM information_schema.USER_ATTRIBUTES WHERE USER = '${OPERATOR_USER}' AND HOST = '%' AND ATTRIBUTE->'$.accounts.digest' = ATTRIBUTE->'$.users.digest'`,
  );
  return jsonIn<AppliedAccounts>(stored);
}
