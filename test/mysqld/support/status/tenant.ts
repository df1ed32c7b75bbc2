/**
 * Makes random changes to a MysqlDatabase with two users, as its team and as the administrator, and checks
 * that the users' access agrees with its status.
 */
import assert from 'node:assert/strict';
import type { Connection } from 'mysql2/promise';
import { currentReadyCondition, type DatabaseUser } from '../../../../src/api/database.ts';
import { aDatabase } from '../../../support/databases.ts';
import { ACCESS, ACCESS_LEVELS, createTable, logIn, MYSQL, passwordIn, probe, type Use } from './probe.ts';
import { type Shop, TEAM } from './shop.ts';
import type { Violation } from './steps.ts';
import { TROUBLES, type TroubleName } from './troubles.ts';

const OBJECT = 'billing';
const DATABASE = 'billing_prod';
const TABLE = `${DATABASE}.item`;
/** The user that the MysqlDatabase always has, and the one that the test removes and adds again. */
const [STAYER, LEAVER] = ['stayer', 'leaver'];

export class Tenant {
  readonly #shop: Shop;
  /** Every version of `spec.users` that was applied. */
  readonly #git: (readonly DatabaseUser[])[] = [];
  /** How the administrator has broken the account of `STAYER`, until it works again. */
  readonly #troubles = new Set<TroubleName | 'revoked'>();
  /**
   * The last password of the user that the test has removed from the MysqlDatabase, and a session that this
   * user opened before the removal.
   */
  #removed: { readonly password: string; readonly session: Connection } | undefined;

  constructor(shop: Shop) {
    this.#shop = shop;
  }

  async create(): Promise<void> {
    await this.#commit([{ name: STAYER }, { name: LEAVER }]);
    await this.#shop.platform.settle(MYSQL);
    await this.#shop.sql(createTable(TABLE));
  }

  changeAccess(): Promise<void> {
    const { random } = this.#shop;
    return this.#edit(this.#users.map((user) => ({ ...user, access: random.pick(ACCESS_LEVELS) })));
  }

  rotate(): Promise<void> {
    return this.#edit(this.#users.map((user) => ({ ...user, passwordVersion: this.#shop.next() })));
  }

  rollBack(): Promise<void> {
    return this.#edit(this.#shop.random.pick(this.#git.slice(-10)));
  }

  get hasLeaver(): boolean {
    return this.#users.some(({ name }) => name === LEAVER);
  }

  toggleLeaver(): Promise<void> {
    const others = this.#users.filter(({ name }) => name !== LEAVER);
    return this.#edit(this.hasLeaver ? others : [...others, { name: LEAVER }]);
  }

  /**
   * Breaks a user's account by SQL. The operator must repair it, except for a locked account and one that is
   * shadowed by a narrower host. The administrator undoes those two.
   */
  async trouble(name: TroubleName | 'revoked'): Promise<void> {
    const { random, steps } = this.#shop;
    const revoke = ['billing_prod', 'billing\\_prod'].map(
      (one) => `REVOKE IF EXISTS SELECT ON \`${one}\`.* FROM ${STAYER}`,
    );
    await this.#run(name === 'revoked' ? revoke : [TROUBLES[name].cause(STAYER)], () =>
      this.#troubles.add(name),
    );
    if (name !== 'locked' && name !== 'shadowed') return;
    await random.pick([
      () => this.changeAccess(),
      () => this.rotate(),
      () => steps.edit('reconcile', () => undefined),
    ])();
    await this.#run([TROUBLES[name].remedy(STAYER)], () => this.#troubles.delete(name));
  }

  async check(): Promise<Violation[]> {
    const found = await Promise.all([
      ...this.#users.map((user) => this.#checkUser(user)),
      this.#checkRemoved(),
    ]);
    const { status, message } = this.#ready;
    const problems = found.flat();
    if (status !== 'True' && this.#troubles.size === 0 && !this.#shop.namesBackupLock(message))
      problems.push('it is not Ready, and nothing is in its way');
    return problems.map((what) => ({ what: `${TEAM}/${OBJECT}: ${what}`, message }));
  }

  async #checkUser({ name, access = 'owner' }: DatabaseUser): Promise<string[]> {
    const shop = this.#shop;
    const isDdlBlocked = shop.backupLockHolder !== undefined;
    const result = await probe(shop.platform, {
      user: name,
      password: this.#passwordOf(name),
      tables: [TABLE],
      isDdlBlocked,
    });
    const problems =
      typeof result === 'number' ? [`${name} gets error ${result}`] : wrongUses(name, ACCESS[access], result);
    const { status, message } = this.#ready;
    if (name !== STAYER || this.#troubles.size === 0) {
      if (problems.length === 0 && message.includes(`spec.users[${name}]`))
        problems.push(`${name} works as declared, and Ready names it`);
      return shop.namesBackupLock(message) ? [] : problems;
    }
    if (problems.length > 0) {
      const words = Array.from(this.#troubles, (one) => (one === 'revoked' ? /SELECT/ : TROUBLES[one].words));
      const isNamed = message.includes(name) && words.some((one) => one.test(message));
      return isNamed ? [] : problems.map((problem) => `${problem}, and Ready does not say ${words}`);
    }
    if (this.#troubles.has('locked')) return [`${name} logs in, although the administrator has locked it`];
    if (status === 'True') this.#troubles.clear();
    return [];
  }

  async #checkRemoved(): Promise<string[]> {
    if (!this.#removed) return [];
    const { password, session } = this.#removed;
    const problems: string[] = [];
    if (
      await session.ping().then(
        () => true,
        () => false,
      )
    )
      problems.push(`the session of the removed ${LEAVER} goes on`);
    const login = await logIn(this.#shop.platform, LEAVER, password);
    if (typeof login === 'number') return problems;
    login.destroy();
    if (this.#shop.namesBackupLock(this.#ready.message)) return problems;
    return [...problems, `the removed ${LEAVER} logs in, and Ready names no lock's holder`];
  }

  #run(statements: readonly string[], note: () => unknown): Promise<void> {
    return this.#shop.steps.drift(statements.join('; '), async () => {
      await this.#shop.sql(...statements);
      note();
    });
  }

  #edit(users: readonly DatabaseUser[]): Promise<void> {
    return this.#shop.steps.edit(`give ${TEAM}/${OBJECT} ${JSON.stringify(users)}`, () =>
      this.#commit(users),
    );
  }

  async #commit(users: readonly DatabaseUser[]): Promise<void> {
    if (users.some(({ name }) => name === LEAVER)) {
      this.#removed?.session.destroy();
      this.#removed = undefined;
    } else if (this.hasLeaver) {
      const password = this.#passwordOf(LEAVER);
      const session = await logIn(this.#shop.platform, LEAVER, password);
      if (typeof session !== 'number') this.#removed = { password, session };
    }
    this.#git.push(users);
    this.#shop.platform.apply(aDatabase(`${TEAM}/${OBJECT}`, { name: DATABASE, users }));
  }

  get #users(): readonly DatabaseUser[] {
    return this.#git.at(-1) ?? [];
  }

  get #ready() {
    const object = this.#shop.platform.find('MysqlDatabase', OBJECT, TEAM) ?? assert.fail(OBJECT);
    return currentReadyCondition(object) ?? { status: 'Unknown', message: '' };
  }

  #passwordOf(user: string): string {
    return passwordIn(this.#shop.platform, `${OBJECT}-${user}`, TEAM);
  }
}

const wrongUses = (user: string, declared: readonly string[], uses: readonly Use[]): string[] =>
  uses
    .filter(({ privilege, works }) => works !== declared.includes(privilege))
    .map(
      ({ privilege, works }) =>
        `${privilege} of ${user} ${works ? 'works without being declared' : 'is refused'}`,
    );
