/** What the owner of the Mysql does with `spec.users`: edits, rotations and rollbacks. */
import assert from 'node:assert/strict';
import { Account, LATER, type User } from './account.ts';
import { checkAccount, secretOf, TABLES } from './check-account.ts';
import { ACCESS_LEVELS, MYSQL, passwordIn, ROW_PRIVILEGES } from './probe.ts';
import { DATABASES, type Shop } from './shop.ts';

type Grants = Pick<User, 'owner' | 'readWrite' | 'readOnly' | 'grants'>;

/** The Secret from which the user `rep` takes its password. */
const OWN_SECRET = 'from-vault';

export class Users {
  accounts = [
    new Account({ name: 'app', owner: [...DATABASES] }),
    new Account({ name: 'rep', readOnly: ['orders'], passwordSecret: { name: OWN_SECRET } }),
    // This user's grant is on a table that does not exist until spec.initSql has run.
    new Account({ name: 'viewer', grants: [{ privileges: ['SELECT'], level: 'orders.item' }] }),
  ];
  /** True while the table `LATER` exists. */
  hasLater = false;
  readonly #shop: Shop;
  /** An account that has left `spec.users` and is still checked. */
  #former: Account | undefined;
  /** Every version of `spec.users` that was applied. */
  readonly #git: (readonly User[])[] = [];

  constructor(shop: Shop) {
    this.#shop = shop;
    shop.platform.setSecret(OWN_SECRET, { password: this.#newPassword() });
  }

  async check() {
    const accounts = this.accounts.concat(this.#former ?? []);
    const found = await Promise.all(accounts.map((one) => checkAccount(this.#shop, one, this.hasLater)));
    return found.flat();
  }

  apply(): void {
    const users = this.accounts.map(({ user }) => user);
    this.#git.push(users);
    this.#shop.apply({ users });
  }

  any(): Account {
    return this.#shop.random.pick(this.accounts);
  }

  edit(account = this.any(), grants = this.#drawGrants()): Promise<void> {
    const { name, passwordSecret } = account.user;
    return this.#shop.steps.edit(`give ${name} ${JSON.stringify(grants)}`, () => {
      account.edit({ name, ...(passwordSecret && { passwordSecret }), ...grants }, this.hasLater);
      this.apply();
    });
  }

  rotate(account = this.any()): Promise<void> {
    const { platform, steps } = this.#shop;
    return steps.edit(`rotate the password of ${account.name}`, () => {
      account.rotate(passwordIn(platform, secretOf(account)));
      const password = this.#newPassword();
      if (account.user.passwordSecret) platform.setSecret(OWN_SECRET, { password });
      else this.setCredential(`password.${account.name}`, password);
      // Annotate the Mysql to trigger a reconcile, because the operator does not watch Secrets.
      platform.patch(MYSQL, { metadata: { annotations: { rotation: `${this.#shop.next()}` } } });
    });
  }

  /** Changes one key of the Secret in which the operator keeps the passwords. */
  setCredential(key: string, password: string): void {
    this.#shop.platform.patchSecret(`${MYSQL}-credentials`, { [key]: password });
  }

  /** Rolls spec.users back to a random earlier version, as a Git revert would. */
  rollBack(): Promise<void> {
    const earlier = this.#shop.random.pick(this.#git.slice(-20));
    return this.#shop.steps.edit(`roll spec.users back to ${JSON.stringify(earlier)}`, () => {
      for (const user of earlier)
        this.accounts.find(({ name }) => name === user.name)?.edit(user, this.hasLater);
      this.apply();
    });
  }

  /** Grants a user ALL on a table in spec.users, and then narrows that grant to a single privilege. */
  async narrowAll(): Promise<void> {
    const { random } = this.#shop;
    // Prefer a user without grants made by SQL, because such a grant could hide that the operator has revoked
    // too much.
    const plain = this.accounts.filter(
      ({ bySql, optional, isTroubled }) => bySql.size + optional.size === 0 && !isTroubled,
    );
    const [account, level] = [plain.length > 0 ? random.pick(plain) : this.any(), random.pick(TABLES)];
    await this.edit(account, { grants: [{ privileges: ['ALL'], level }] });
    await this.edit(account, { grants: [{ privileges: [random.pick(ROW_PRIVILEGES)], level }] });
  }

  /** Creates an account by SQL and then declares it, as after a migration. It replaces the last such user. */
  adopt(
    access = this.#shop.random.pick(['readWrite', 'readOnly'] as const),
    privilege = this.#shop.random.pick(ROW_PRIVILEGES),
  ): Promise<void> {
    const { steps } = this.#shop;
    const name = `legacy${this.#shop.next()}`;
    const privileges = ['CREATE', privilege];
    return steps.edit(
      `grant ${privileges} on shop_prod.* to the new ${name}, and declare it as ${access}`,
      async () => {
        await this.#shop.sql(
          `CREATE USER ${name} IDENTIFIED BY 'By-hand-3'`,
          `GRANT ${privileges} ON shop_prod.* TO ${name}`,
        );
        const account = new Account({ name, [access]: ['shop_prod'] });
        for (const one of privileges) account.grant(`${one} ON shop_prod.*`);
        this.accounts = [...this.accounts.filter((one) => !one.name.startsWith('legacy')), account];
        this.apply();
      },
    );
  }

  /** Adopts an account, takes it out of spec.users again, and then revokes a privilege that SQL gave it. */
  async revokeAfterLeaving(): Promise<void> {
    const shop = this.#shop;
    await this.adopt('readOnly', 'DELETE');
    const former = this.accounts.at(-1) ?? assert.fail();
    await shop.steps.edit(`take ${former.name} out of spec.users`, () => {
      [this.accounts, this.#former] = [this.accounts.slice(0, -1), former];
      this.apply();
    });
    const revoke = `REVOKE DELETE ON shop_prod.* FROM ${former.name}`;
    await shop.steps.drift(revoke, async () => {
      await shop.sql(revoke);
      former.revoke('DELETE ON shop_prod.*');
    });
    this.#former = undefined;
  }

  #drawGrants(): Grants {
    const { random } = this.#shop;
    const drawn: Partial<Record<keyof Omit<Grants, 'grants'>, string[]>> = {};
    for (const database of DATABASES.filter(() => random.chance(0.6))) {
      const access = random.pick(ACCESS_LEVELS);
      drawn[access] = [...(drawn[access] ?? []), database];
    }
    const levels = [...TABLES, LATER, 'shop_prod.*'].filter(() => random.chance(0.2));
    const grants = levels.map((level) => {
      const some = [...new Set([random.pick(ROW_PRIVILEGES), random.pick(ROW_PRIVILEGES)])];
      // Never grant ALL on the table that may be missing. MySQL accepts that grant at once, whereas the test
      // needs one that waits for the table.
      return { level, privileges: level !== LATER && random.chance(0.3) ? ['ALL'] : some };
    });
    return { ...drawn, ...(grants.length > 0 && { grants }) };
  }

  #newPassword(): string {
    return `Rotated-pw-${this.#shop.next()}`;
  }
}
