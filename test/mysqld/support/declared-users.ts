/**
 * Applies spec.users to one real server as the reconciler does, with the code of this checkout or of an
 * earlier release.
 */
import assert from 'node:assert/strict';
import type { MysqlSpec } from '../../../src/api/mysql.ts';
import { passwordKey } from '../../../src/api/secret-keys-and-values.ts';
import { newSecret } from '../../../src/controller/desired/credentials-secret.ts';
import { requestedUsers } from '../../../src/controller/desired/users.ts';
import type {
  AccountFinding,
  AccountsReview,
  Members,
  WantedUsers,
} from '../../../src/mysql/members-interface.ts';
import { aMysql } from '../../support/settings.ts';
import { ACCESS, membersWith } from './group.ts';
import { type Pod, sqlAs } from './pod.ts';
import { answerOf } from './tables.ts';

export type Spec = Pick<MysqlSpec, 'users' | 'databases'>;
const signal = () => AbortSignal.timeout(60_000);

/** The password of each user that a test has not given another one. */
export const PASSWORD = 'made';

/**
 * Returns the databases and users that the reconciler would create for this spec. To get those of an earlier
 * release, pass that release's `requestedUsers` as `request`.
 */
export function wantedFor(spec: Spec, passwords: Record<string, string> = {}, request = requestedUsers) {
  const mysql = {
    ...aMysql(spec),
    status: { bootstrap: {}, observedVersions: {}, observedGeneration: 0 },
  } as never;
  const secret = newSecret(mysql, () => PASSWORD);
  const own = Object.entries(passwords).map(([user, password]) => [passwordKey(user), btoa(password)]);
  const data = { ...secret.data, ...Object.fromEntries(own) };
  return request(mysql, { ...secret, data }, () => false)?.wanted ?? assert.fail();
}

export class DeclaredUsers {
  readonly #pod: Pod;
  readonly #members: Members;
  #wanted: WantedUsers = wantedFor({});

  constructor(pod: Pod) {
    this.#pod = pod;
    this.#members = membersWith({ timeout: 60_000, deadline: 30_000 }, [pod]);
  }

  /** Applies the spec, and returns what the server has refused, by field. */
  async apply(spec: Spec, passwords: Record<string, string> = {}, more: Partial<WantedUsers> = {}) {
    this.#wanted = { ...wantedFor(spec, passwords), ...more };
    await this.#members.setUsers(this.#pod.member, ACCESS, this.#wanted, signal());
    return (await answerOf(this.#pod)).users?.refused;
  }

  /**
   * Makes later checks compare the accounts with this spec, without applying it. It is for a spec that an
   * earlier release has applied.
   */
  adopt(spec: Spec): void {
    this.#wanted = wantedFor(spec);
  }

  /** Compares the server's accounts with spec.users once, and repairs nothing. */
  review(): Promise<AccountsReview> {
    return this.#members.reviewAccounts(this.#pod.member, ACCESS, this.#wanted, signal());
  }

  /**
   * Compares the server's accounts with spec.users, and repairs them as the reconciler would. Returns the
   * problems that remain.
   */
  async findings(): Promise<readonly AccountFinding[]> {
    for (let round = 0; round < 10; round += 1) {
      const review = await this.review();
      if (review.isRepairDue) await this.#members.setUsers(this.#pod.member, ACCESS, this.#wanted, signal());
      else if (review.isComplete) return review.findings;
    }
    return assert.fail('the repairs do not end');
  }

  async causes(): Promise<string[]> {
    return (await this.findings()).map(({ user, cause }) => `${user} ${cause}`);
  }

  /** Returns the checksum over the accounts of spec.users that the reconciler reads from the primary. */
  async checksum(): Promise<string> {
    const declaredUsers = this.#wanted.users.map(({ name }) => name);
    const [report] = await this.#members.report([this.#pod.member], ACCESS, signal(), { declaredUsers });
    return (report?.answered && report.accountsChecksum) || assert.fail('the report has no checksum');
  }

  /** Runs a statement as the user, and returns 'ok' or the server's error number. */
  attempt(user: string, statement: string, password = PASSWORD): Promise<'ok' | number> {
    return sqlAs(user, password, this.#pod.port, [statement]).then(
      () => 'ok',
      (error: { errno: number }) => error.errno,
    );
  }
}

/** Extracts the SQL statements that a status message tells the administrator to run. */
export const statementsIn = (message: string): string[] =>
  /runs? "(.*)"/.exec(message)?.[1]?.split('; ') ?? [];
