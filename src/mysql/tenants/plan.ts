/** Who gets which name, by what is on the server (docs/adr/0041). No I/O. */
import { OWNERS_SCHEMA } from '../../api/accounts.ts';
import { type Owner, ownerKey, ownersByKey, type ServerAccount } from '../accounts/owners.ts';
import type { WantedUser } from '../members.ts';
import type { TenantProblem, TenantRequest, WantedTenants } from './port.ts';

export interface ServerState {
  readonly owners: readonly Owner[];
  readonly databases: readonly string[];
  readonly accounts: readonly ServerAccount[];
}

export type Step =
  | { readonly do: 'own'; readonly owner: Owner }
  | { readonly do: 'createDatabase' | 'dropDatabase' | 'lock' | 'revoke' | 'dropUser'; readonly name: string }
  | {
      readonly do: 'setUser';
      readonly user: WantedUser;
      readonly namespace: string;
      readonly database: string;
    };

export interface RequestPlan {
  readonly id: string;
  readonly steps: readonly Step[];
  /** Who can log in after the steps. */
  readonly users: readonly string[];
  readonly trouble?: TenantProblem | undefined;
}

export interface Plan {
  /** Rights are taken away before any are given. */
  readonly first: readonly Step[];
  readonly requests: readonly RequestPlan[];
}

const SYSTEM = {
  database: new RegExp(
    `^(mysql|sys|(information|performance)_schema|${OWNERS_SCHEMA}|mysql_innodb_cluster_.*)$`,
    'i',
  ),
  user: /^(root|mysql.*|event_scheduler)$/i,
};

/** The same text whoever has it. */
const taken = (field: string, name: string): TenantProblem => ({
  reason: 'NameTaken',
  message: `${field}: the name ${name} is not available on this Mysql: choose another one.`,
});

export const NOT_DROPPED: TenantProblem = {
  reason: 'DropRefused',
  message:
    'Nothing was dropped: the database belongs to somebody else, or to another object. To try again, create this object anew.',
};

class Planner {
  readonly #wanted: WantedTenants;
  readonly #tenants: readonly ServerAccount[];
  readonly #owners: Map<string, Owner>;
  readonly #accounts: ReadonlyMap<string, readonly ServerAccount[]>;
  readonly #databases: ReadonlySet<string>;
  readonly #reserved: ReadonlySet<string>;
  /** The databases, and the users, that earlier requests have got. */
  readonly #used = new Set<string>();
  readonly #mayLogIn = new Set<string>();

  constructor(wanted: WantedTenants, { owners, databases, accounts }: ServerState) {
    this.#wanted = wanted;
    this.#tenants = accounts.filter(({ namespace }) => namespace);
    this.#owners = ownersByKey(owners.filter(({ namespace }) => namespace));
    this.#accounts = Map.groupBy(accounts, ({ name }) => ownerKey('user', name));
    this.#databases = new Set(databases.map((name) => ownerKey('database', name)));
    this.#reserved = new Set(
      (['database', 'user'] as const).flatMap((kind) =>
        wanted.reserved[kind].map((name) => ownerKey(kind, name)),
      ),
    );
  }

  plan(): Plan {
    const handedOver = this.#wanted.handOver
      .filter(({ database }) => !SYSTEM.database.test(database))
      .map(({ database: name, namespace }): Owner => ({ kind: 'database', name, namespace }));
    const transfers = [...ownersByKey(handedOver).values()].flatMap((owner) => this.#own(owner));
    const stale = this.#tenants.filter(
      ({ namespace, database }) =>
        database && this.#owners.get(ownerKey('database', database))?.namespace !== namespace,
    );
    // drops come last, so that nothing is dropped which another object still asks for
    const requests = this.#wanted.requests
      .toSorted((a, b) => Number(a.absent) - Number(b.absent))
      .map((request) => this.#planRequest(request));
    const unwanted = this.#tenants.filter(({ name, isLocked }) => !isLocked && !this.#mayLogIn.has(name));
    return { first: [...each('lock', unwanted), ...each('revoke', stale), ...transfers], requests };
  }

  #planRequest(request: TenantRequest): RequestPlan {
    const { id, namespace, database, absent } = request;
    const refusal = this.#refusal(request);
    if (refusal) return { id, steps: [], users: [], trouble: refusal };
    if (!absent) this.#used.add(ownerKey('database', database));
    const steps = absent ? [] : this.#createDatabase(request);
    const users: string[] = [];
    let trouble: TenantProblem | undefined;
    for (const name of request.untouched) if (this.#mayHaveUser(name, namespace)) this.#mayLogIn.add(name);
    for (const user of request.users) {
      const { name } = user;
      const isDropped = user.password === undefined;
      const [account] = this.#accounts.get(ownerKey('user', name)) ?? [];
      const isMoved = account?.database !== undefined && account.database !== database;
      if (
        ((isDropped || isMoved) && this.#isInUse(name, request, account)) ||
        !this.#mayHaveUser(name, namespace)
      ) {
        if (!absent) trouble ??= taken(`spec.users[${name}]`, name);
        continue;
      }
      if (isDropped) {
        steps.push(...each('dropUser', account ? [account] : []), ...this.#release('user', name));
        continue;
      }
      this.#mayLogIn.add(name);
      users.push(name);
      steps.push(...this.#own({ kind: 'user', name, namespace }));
      if (account?.provenDigest !== user.digest || account.isLocked)
        steps.push({ do: 'setUser', user, namespace, database });
    }
    return { id, steps: absent ? [...this.#dropDatabase(request), ...steps] : steps, users, trouble };
  }

  #refusal({ namespace, database, absent }: TenantRequest): TenantProblem | undefined {
    const key = ownerKey('database', database);
    const owner = this.#owners.get(key);
    const isAvailable = owner
      ? owner.namespace === namespace && owner.name === database
      : !this.#databases.has(key) && !this.#reserved.has(key);
    if (!isAvailable || this.#used.has(key) || SYSTEM.database.test(database))
      return absent ? NOT_DROPPED : taken('spec.name', database);
    const { maxDatabases } = this.#wanted;
    if (owner || absent || maxDatabases === undefined) return undefined;
    const owned = [...this.#owners.values()].filter(
      (one) => one.kind === 'database' && one.namespace === namespace,
    );
    if (owned.length < maxDatabases) return undefined;
    const names = owned
      .slice(0, 10)
      .map(({ name }) => name)
      .join(', ');
    const message = `This namespace may have ${maxDatabases} databases, and has ${names || 'none'}: drop one with ensure: absent, or ask for more.`;
    return { reason: 'QuotaExceeded', message };
  }

  /** Not beside an account of that name at another host, or in another case. */
  #mayHaveUser(name: string, namespace: string): boolean {
    const key = ownerKey('user', name);
    const owner = this.#owners.get(key);
    const isAvailable = owner ? owner.namespace === namespace : !this.#reserved.has(key);
    const isOthers = this.#accounts.get(key)?.some((one) => one.namespace !== namespace || one.name !== name);
    return isAvailable && !isOthers && !this.#mayLogIn.has(name) && !SYSTEM.user.test(name);
  }

  /** By the object whose database the account has. */
  #isInUse(name: string, { namespace }: TenantRequest, account: ServerAccount | undefined): boolean {
    return this.#wanted.requests.some(
      (other) =>
        other.namespace === namespace &&
        (account?.database ?? other.database) === other.database &&
        (other.untouched.includes(name) || other.users.some((one) => one.name === name && one.password)),
    );
  }

  /** The owner first: after a crash in between, a database without one would be nobody's for good. */
  #createDatabase({ namespace, database: name }: TenantRequest): Step[] {
    const exists = this.#databases.has(ownerKey('database', name));
    return [
      ...this.#own({ kind: 'database', name, namespace }),
      ...each('createDatabase', exists ? [] : [{ name }]),
    ];
  }

  /** Privileges outlive their database, and would open the next one of this name. */
  #dropDatabase({ database: name }: TenantRequest): Step[] {
    const key = ownerKey('database', name);
    const isHandedOver = this.#wanted.handOver.some(({ database }) => database === name);
    return [
      ...each(
        'revoke',
        this.#tenants.filter((one) => one.database === name && !this.#mayLogIn.has(one.name)),
      ),
      ...each('dropDatabase', this.#databases.has(key) ? [{ name }] : []),
      ...(isHandedOver ? [] : this.#release('database', name)),
    ];
  }

  #own(owner: Owner): Step[] {
    const key = ownerKey(owner.kind, owner.name);
    const before = this.#owners.get(key);
    this.#owners.set(key, owner);
    return before?.namespace === owner.namespace && before.name === owner.name ? [] : [{ do: 'own', owner }];
  }

  #release(kind: Owner['kind'], name: string): Step[] {
    return this.#owners.has(ownerKey(kind, name))
      ? [{ do: 'own', owner: { kind, name, namespace: '' } }]
      : [];
  }
}

const each = (
  act: Extract<Step, { name: string }>['do'],
  all: readonly { readonly name: string }[],
): Step[] => all.map(({ name }) => ({ do: act, name }));

export const planTenants = (wanted: WantedTenants, state: ServerState): Plan =>
  new Planner(wanted, state).plan();
