/** Decides which MysqlDatabase gets which database, and plans the steps for all tenants. It does no I/O. */

import { countWithNoun } from '../../util/count-with-noun.ts';
import { dropIdOf } from '../accounts/database-incarnations.ts';
import { type Owner, ownerKey, ownersByKey } from '../accounts/tenant-owners-table.ts';
import { dropRefusal } from './drop-refusal-messages.ts';
import { NameOwnership, nameTaken, SYSTEM_NAMES } from './name-ownership.ts';
import { AccountPlanner } from './plan-accounts.ts';
import {
  type RequestPlan,
  type ServerState,
  stepsFor,
  type TenantPlan,
  type TenantStep,
} from './plan-types.ts';
import { restrictionsOf } from './restrictions.ts';
import type { TenantProblem, TenantRequest, WantedTenants } from './tenants-interface.ts';

class Planner {
  readonly #wanted: WantedTenants;
  readonly #state: ServerState;
  readonly #names: NameOwnership;
  readonly #databases: ReadonlySet<string>;
  /** The rows of the owners' table before this plan, including those of dropped names. */
  readonly #rows: ReadonlyMap<string, Owner>;
  readonly #incarnations: Map<string, number>;
  /** The databases that this plan has already assigned to a request. */
  readonly #used = new Set<string>();

  constructor(wanted: WantedTenants, state: ServerState) {
    this.#wanted = wanted;
    this.#state = state;
    this.#names = new NameOwnership(wanted, state.owners);
    this.#rows = ownersByKey(state.owners);
    this.#incarnations = new Map(state.incarnations);
    this.#databases = new Set(state.databases.map((name) => ownerKey('database', name)));
  }

  plan(): TenantPlan {
    const { handOver, requests } = this.#wanted;
    const handedOver = handOver
      .filter(({ database }) => !SYSTEM_NAMES.database.test(database))
      .map(({ database: name, namespace }): Owner => ({ kind: 'database', name, namespace }));
    const transfers = [...ownersByKey(handedOver).values()].flatMap((owner) => {
      const steps = this.#names.own(owner);
      return steps.length > 0 ? [...this.#raiseIncarnationIfReused(owner.name), ...steps] : [];
    });
    const stale = this.#revoke(
      (database, namespace) => this.#names.ownerOf('database', database)?.namespace !== namespace,
    );
    const lapsed = this.#lapsedClaims();
    // Drops come last, so that no database is dropped that another object still requests.
    const rank = (one: TenantRequest) => (one.absent ? 2 : Number(!this.#hasClaim(one)));
    const databases = new Map(
      requests.toSorted((a, b) => rank(a) - rank(b)).map((one) => [one, this.#planDatabase(one)]),
    );
    const served = requests.filter((one) => !one.absent && !databases.get(one)?.trouble);
    const kept = requests
      .filter((one) => databases.get(one)?.trouble?.dropId)
      .map((one) => this.#keepingUsers(one));
    const accounts = new AccountPlanner([...served, ...kept], this.#state, this.#names, this.#wanted);
    const first = [...accounts.restrictions(), ...stale, ...transfers, ...lapsed];
    return {
      first,
      restrictions: restrictionsOf(first, this.#state.accounts),
      requests: [...databases].map(([request, database]) => {
        if (database.trouble) return database;
        const users = accounts.plan(request);
        return { ...users, steps: [...database.steps, ...users.steps] };
      }),
    };
  }

  /**
   * Turns a refused drop into a request that leaves the working accounts as they are. Rolling back to a
   * manifest with an old drop must not cause an outage.
   */
  #keepingUsers(request: TenantRequest): TenantRequest {
    const untouched = this.#state.accounts
      .filter(({ name, isLocked }) => !isLocked && request.keptUsers?.includes(name))
      .filter(({ databases }) => databases?.some(({ database }) => database === request.database))
      .map(({ name }) => name);
    return { ...request, users: [], untouched };
  }

  #hasClaim({ id, database }: TenantRequest): boolean {
    return this.#names.ownerOf('database', database)?.claim?.objects[id] !== undefined;
  }

  /**
   * Returns the steps that clear stale claims. A claim records which MysqlDatabase uses a database and so may
   * drop it. An object that has moved to another Mysql must not be able to return with `ensure: absent` and
   * drop the database here. Claims that came with data copied from another Mysql stay: they allow no drop
   * here, and show which objects have yet to move here.
   */
  #lapsedClaims(): TenantStep[] {
    const ids = new Set(this.#wanted.requests.filter(({ isRefused }) => !isRefused).map(({ id }) => id));
    return this.#names.databases
      .filter(({ claim }) => claim?.mysql === this.#wanted.mysql)
      .filter(({ claim }) => claim && !Object.keys(claim.objects).some((id) => ids.has(id)))
      .flatMap((owner) => this.#names.claim({ ...owner, claim: undefined }));
  }

  #planDatabase(request: TenantRequest): RequestPlan {
    const { id, absent } = request;
    const trouble = this.#refusal(request);
    if (trouble) return { id, steps: [], users: [], trouble };
    return { id, steps: absent ? this.#dropDatabase(request) : this.#createDatabase(request), users: [] };
  }

  #refusal(request: TenantRequest): TenantProblem | undefined {
    const { namespace, database, absent } = request;
    const key = ownerKey('database', database);
    const owner = this.#names.ownerOf('database', database);
    const isAvailable = owner
      ? owner.namespace === namespace && owner.name === database
      : !this.#databases.has(key) && !this.#names.isReserved('database', database);
    if (!isAvailable || this.#used.has(key) || SYSTEM_NAMES.database.test(database))
      return absent ? dropRefusal() : nameTaken('spec.name', database);
    if (!absent) return owner ? undefined : this.#overQuota(namespace);
    if (request.isRefused) return dropRefusal(this.#dropId(request));
    return this.#databases.has(key) && !this.#hasConsent(request)
      ? dropRefusal(this.#dropId(request))
      : undefined;
  }

  /**
   * True if the request may drop the existing database. That takes a matching confirmDrop, unless the
   * database is this object's own and this is the first drop for both the name and the object. A repeated
   * `ensure: absent` may only be an old manifest that a rollback has applied again.
   */
  #hasConsent(request: TenantRequest): boolean {
    const { database, confirmDrop, wasAbsent } = request;
    if (confirmDrop) return confirmDrop === this.#dropId(request);
    const isFirst = !wasAbsent && this.#incarnationOf(database) === 0;
    return isFirst && this.#names.mayDrop('database', database, request);
  }

  /** Returns the id for confirmDrop. It changes with each withdrawn drop, whose id must not work later. */
  #dropId({ id, database, withdrawnDrops }: TenantRequest): string {
    const object = withdrawnDrops ? `${id} ${withdrawnDrops}` : id;
    return dropIdOf([this.#wanted.mysql, object], database, this.#incarnationOf(database));
  }

  #incarnationOf(name: string): number {
    return this.#incarnations.get(name.toLowerCase()) ?? 0;
  }

  /**
   * Returns the step that raises the drop counter (incarnation) of a database name if an earlier database had
   * that name, so that an old drop request cannot drop the new one. Counting when the name is reused, and not
   * at the drop, also covers interrupted drops.
   *
   * Legacy (data of 7254da1): That release recorded no incarnation when it dropped a tenant's database, so
   * the drop is counted when the name is taken again.
   */
  #raiseIncarnationIfReused(name: string): TenantStep[] {
    const key = ownerKey('database', name);
    const row = this.#rows.get(key);
    if (!row || (row.namespace && this.#databases.has(key))) return [];
    const incarnation = this.#incarnationOf(name) + 1;
    this.#incarnations.set(name.toLowerCase(), incarnation);
    return [{ do: 'setIncarnation', name, incarnation }];
  }

  #overQuota(namespace: string): TenantProblem | undefined {
    const { maxDatabases } = this.#wanted;
    if (maxDatabases === undefined) return undefined;
    const owned = this.#names.databases.filter((one) => one.namespace === namespace);
    if (owned.length < maxDatabases) return undefined;
    const names = owned
      .slice(0, 10)
      .map(({ name }) => name)
      .join(', ');
    const message = `This namespace may have ${countWithNoun(maxDatabases, 'database')}, and has ${names || 'none'}: drop one with ensure: absent, or ask for more.`;
    return { reason: 'QuotaExceeded', message };
  }

  /**
   * Returns the steps that create a database. The owner is recorded first, or a crash could leave a database
   * without an owner, whose name would be refused to every tenant.
   */
  #createDatabase(request: TenantRequest): TenantStep[] {
    const { namespace, database: name } = request;
    const key = ownerKey('database', name);
    const owner: Owner = { kind: 'database', name, namespace, claim: this.#names.claimOf([request]) };
    this.#used.add(key);
    // If the name still has an owner but its database is gone, raise the name's drop counter only after the
    // database is created. Otherwise a CREATE DATABASE that keeps failing would raise it on every retry.
    const row = this.#rows.get(key);
    const isNewlyHandedOver = !row?.claim && this.#wanted.handOver.some(({ database }) => database === name);
    return [
      ...(row?.namespace ? [] : this.#raiseIncarnationIfReused(name)),
      ...this.#names.own(owner),
      ...this.#names.claim(owner),
      ...stepsFor('createDatabase', this.#databases.has(key) ? [] : [{ name }]),
      ...(row?.namespace && !isNewlyHandedOver ? this.#raiseIncarnationIfReused(name) : []),
    ];
  }

  /**
   * Returns the steps that drop a database and revoke the privileges on it, which would otherwise apply to
   * the next database of this name. They are revoked after the drop, because definers still need them if it
   * fails.
   */
  #dropDatabase(request: TenantRequest): TenantStep[] {
    const { database: name } = request;
    if (!this.#hasConsent(request) && !this.#names.mayDrop('database', name, request)) return [];
    return [
      ...stepsFor('dropDatabase', this.#databases.has(ownerKey('database', name)) ? [{ name }] : []),
      ...this.#revoke((database) => database === name),
      ...this.#names.release('database', name),
    ];
  }

  #revoke(only: (database: string, namespace: string | undefined) => boolean): TenantStep[] {
    return this.#state.accounts.flatMap(({ name, namespace, databases = [] }) =>
      databases
        .filter(({ database }) => only(database, namespace))
        .map(({ database }): TenantStep => ({ do: 'revoke', name, database })),
    );
  }
}

export const planTenants = (wanted: WantedTenants, state: ServerState): TenantPlan =>
  new Planner(wanted, state).plan();
