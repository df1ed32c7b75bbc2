/**
 * Tracks which namespace owns each database and user name while a plan is built (docs/adr/0041). It does no
 * I/O.
 */
import { isDeepStrictEqual } from 'node:util';
import { OWNERS_SCHEMA } from '../../api/operator-account-names.ts';
import { type NameClaim, type Owner, ownerKey, ownersByKey } from '../accounts/tenant-owners-table.ts';
import type { PlannedAccount, TenantStep } from './plan-types.ts';
import type { TenantProblem, TenantRequest, WantedTenants } from './tenants-interface.ts';

export const SYSTEM_NAMES: Readonly<Record<Owner['kind'], RegExp>> = {
  database: new RegExp(
    `^(mysql|sys|(information|performance)_schema|${OWNERS_SCHEMA}|mysql_innodb_cluster_.*)$`,
    'i',
  ),
  user: /^(root|mysql.*|event_scheduler)$/i,
};

/** Returns the problem for a name that is not available. The message does not reveal who owns the name. */
export const nameTaken = (field: string, name: string): TenantProblem => ({
  reason: 'NameTaken',
  message: `${field}: the name ${name} is not available on this Mysql: choose another one.`,
});

export class NameOwnership {
  readonly #mysql: string;
  readonly #owners: Map<string, Owner>;
  readonly #reserved: ReadonlySet<string>;

  constructor({ mysql, reserved }: WantedTenants, owners: readonly Owner[]) {
    this.#mysql = mysql;
    this.#owners = ownersByKey(owners.filter(({ namespace }) => namespace));
    this.#reserved = new Set(
      (['database', 'user'] as const).flatMap((kind) => reserved[kind].map((name) => ownerKey(kind, name))),
    );
  }

  ownerOf(kind: Owner['kind'], name: string): Owner | undefined {
    return this.#owners.get(ownerKey(kind, name));
  }

  isReserved(kind: Owner['kind'], name: string): boolean {
    return this.#reserved.has(ownerKey(kind, name));
  }

  get databases(): readonly Owner[] {
    return [...this.#owners.values()].filter(({ kind }) => kind === 'database');
  }

  claimOf(requests: readonly TenantRequest[]): NameClaim {
    return {
      mysql: this.#mysql,
      objects: Object.fromEntries(requests.map((one) => [one.id, one.generation])),
    };
  }

  /**
   * True if the account came with data that was restored or replicated from another Mysql, and the
   * MysqlDatabase that used it there does not refer to this Mysql yet.
   */
  awaitsObject({ name, databases = [] }: PlannedAccount): boolean {
    const listedBy = Object.entries(this.ownerOf('user', name)?.claim?.objects ?? {});
    return databases.some(({ database }) => {
      const claim = this.ownerOf('database', database)?.claim;
      const isOfSource = claim !== undefined && claim.mysql !== this.#mysql;
      return isOfSource && listedBy.some(([id, generation]) => claim.objects[id] === generation);
    });
  }

  /**
   * True if this MysqlDatabase may drop the database or user, because the owners table shows that an earlier
   * generation of the same object used it on this Mysql.
   */
  mayDrop(kind: Owner['kind'], name: string, { id, generation }: TenantRequest): boolean {
    const claim = this.ownerOf(kind, name)?.claim;
    return claim?.mysql === this.#mysql && (claim.objects[id] ?? generation) < generation;
  }

  own(owner: Owner): TenantStep[] {
    const before = this.ownerOf(owner.kind, owner.name);
    if (before?.namespace === owner.namespace && before.name === owner.name) return [];
    this.#owners.set(ownerKey(owner.kind, owner.name), owner);
    return [{ do: 'own', owner }];
  }

  claim(owner: Owner): TenantStep[] {
    return isDeepStrictEqual(this.ownerOf(owner.kind, owner.name)?.claim, owner.claim)
      ? []
      : [{ do: 'claim', owner }];
  }

  release(kind: Owner['kind'], name: string): TenantStep[] {
    return this.ownerOf(kind, name) ? [{ do: 'own', owner: { kind, name, namespace: '' } }] : [];
  }
}
