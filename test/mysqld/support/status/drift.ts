/**
 * Causes drift: an administrator changes the accounts of `spec.users` by SQL, or the settings that affect
 * them.
 */
import { eventually } from '../../../support/eventually.ts';
import { type Account, type Grant, isOnLater, LATER } from './account.ts';
import { LIFETIME_DAYS, secretOf, TABLES } from './check-account.ts';
import { createTable, MYSQL, passwordIn, ROW_PRIVILEGES } from './probe.ts';
import { DATABASES, type Shop } from './shop.ts';
import { TROUBLES, type Trouble, type TroubleName } from './troubles.ts';
import type { Users } from './users.ts';

/** At most this many users are broken at the same time, because a condition may abbreviate a longer list. */
const MAX_TROUBLED = 2;

const SETTINGS = { partial_revokes: 'ON', default_password_lifetime: `${LIFETIME_DAYS}` } as const;

/** Returns a grant with and without an escaped underscore, because the operator's row may have either. */
const spellingsOf = (grant: Grant): string[] => [
  ...new Set([grant, grant.replace('shop_prod.*', '`shop\\_prod`.*')]),
];

const revokesOf = (grant: Grant, { name }: Account): string[] =>
  spellingsOf(grant).map((one) => `REVOKE IF EXISTS ${one} FROM ${name}`);

export class Drift {
  readonly #shop: Shop;
  readonly #users: Users;

  constructor(shop: Shop, users: Users) {
    [this.#shop, this.#users] = [shop, users];
  }

  /**
   * Breaks a user's login by SQL, and then triggers a reconcile, a spec edit or a password rotation, to check
   * that the operator does not wrongly undo the administrator's change.
   */
  async trouble(name: TroubleName): Promise<void> {
    const account = await this.untroubled();
    await this.#run([TROUBLES[name].cause(account.name)], () => account.suffer(name));
    await this.#tempt(account);
  }

  /** Backdates a password, so that it has expired or soon will. */
  async agePassword(days: number): Promise<void> {
    const account = await this.untroubled();
    if (!this.#shop.spec.config?.default_password_lifetime) await this.toggle('default_password_lifetime');
    await this.#setAge(account, days);
    await this.#tempt(account);
  }

  /** Revokes a declared privilege. */
  async revoke(): Promise<void> {
    const account = await this.untroubled();
    const grant = await this.#pickDeclared(account);
    await this.#run(revokesOf(grant, account), () => account.revoke(grant));
    await this.#tempt(account);
  }

  /** Moves a declared privilege to a role within the user's default role, and later drops those roles. */
  async moveToRole(): Promise<void> {
    const account = await this.untroubled();
    const grant = await this.#pickDeclared(account);
    const statements = [
      'CREATE ROLE staff, clerk',
      ...spellingsOf(grant).map((one) => `GRANT ${one} TO clerk`),
      'GRANT clerk TO staff',
      `GRANT staff TO ${account.name}`,
      `SET DEFAULT ROLE staff TO ${account.name}`,
      ...revokesOf(grant, account),
    ];
    await this.#runHarmless(statements, () => {
      account.revoke(grant);
      account.byRole.add(grant);
    });
    await this.#run(['DROP ROLE clerk, staff'], () => account.byRole.clear());
  }

  /** Creates an account with a user's name for a host from which no client connects, and drops it again. */
  async addOtherHost(): Promise<void> {
    const account = await this.untroubled();
    for (const verb of ['CREATE', 'DROP'])
      await this.#runHarmless([`${verb} USER ${account.name}@'10.9.8.7'`], () => {
        account.hasOtherHost = verb === 'CREATE';
      });
  }

  /** Grants a privilege, or revokes one that only SQL has granted. */
  async grant(): Promise<void> {
    const { random } = this.#shop;
    const account = await this.untroubled();
    const own = [...account.bySql.difference(account.declared)];
    if (own.length > 0 && random.chance(0.5)) {
      const grant = random.pick(own);
      return this.#run([`REVOKE ${grant} FROM ${account.name}`], () => account.revoke(grant));
    }
    const level = random.pick([...TABLES, ...DATABASES.map((name) => `${name}.*`)]);
    await this.#grant(account, `${random.pick(ROW_PRIVILEGES)} ON ${level}`);
  }

  toggleTable(): Promise<void> {
    const users = this.#users;
    return this.#run([users.hasLater ? `DROP TABLE ${LATER}` : createTable(LATER)], () => {
      users.hasLater = !users.hasLater;
      for (const { waiting } of users.accounts) waiting.clear();
    });
  }

  /** Rotates a password twice while a grant of that user waits for its table, and then creates the table. */
  async awaitTable(): Promise<void> {
    const users = this.#users;
    const account = await this.untroubled();
    if (users.hasLater) await this.toggleTable();
    await users.edit(account, { readOnly: ['orders'], grants: [{ privileges: ['INSERT'], level: LATER }] });
    await users.rotate(account);
    await users.rotate(account);
    await this.toggleTable();
  }

  /** Adds a setting to `spec.config`, or removes it. The agent applies it, some time after the reconcile. */
  toggle(setting: keyof typeof SETTINGS): Promise<void> {
    const shop = this.#shop;
    const { [setting]: before, ...others } = shop.spec.config ?? {};
    return shop.steps.drift(`${before ? 'remove' : 'set'} ${setting}`, async () => {
      shop.apply({ config: before ? others : { ...others, [setting]: SETTINGS[setting] } });
      await eventually(`the server follows ${setting}`, 60, async () => {
        const [row] = await shop.sql(`SELECT @@global.${setting} AS value`);
        return Boolean(Number(row?.value)) === !before;
      });
      // Without a reconcile, the checks could pass before the operator has raised a false alarm.
      await shop.platform.settle(MYSQL);
    });
  }

  /** Undoes whatever keeps the account from working as declared. */
  async repair(account: Account): Promise<void> {
    if (account.trouble) {
      const { remedy }: Trouble = TROUBLES[account.trouble];
      if (!remedy) return this.#users.rotate(account);
      const statement = remedy(account.name, passwordIn(this.#shop.platform, secretOf(account)));
      await this.#run([statement], () => {
        account.trouble = undefined;
      });
    }
    if (account.passwordDays > 0) await this.#setAge(account, 0);
    for (const grant of [...account.revoked]) await this.#grant(account, grant);
  }

  /** Returns a random user whose account works. If too many are broken, it first repairs one of them. */
  async untroubled(): Promise<Account> {
    const { random } = this.#shop;
    const troubled = this.#users.accounts.filter(({ isTroubled }) => isTroubled);
    if (troubled.length >= MAX_TROUBLED) await this.repair(random.pick(troubled));
    return random.pick(this.#users.accounts.filter(({ isTroubled }) => !isTroubled));
  }

  /**
   * Triggers a reconcile, a spec edit or a password rotation at random, to check that the operator does not
   * wrongly undo the administrator's change to the account.
   */
  #tempt(account: Account): Promise<void> {
    const users = this.#users;
    return this.#shop.random.pick([
      () => this.#shop.steps.edit('reconcile', () => undefined),
      () => users.edit(),
      () => users.edit(account),
      () => users.rotate(account),
    ])();
  }

  /** Returns a random declared grant of the user, and first declares some if it has none. */
  async #pickDeclared(account: Account): Promise<Grant> {
    const declared = () => [...account.declared].filter((grant) => !isOnLater(grant));
    if (declared().length === 0) await this.#users.edit(account, { readWrite: [...DATABASES] });
    return this.#shop.random.pick(declared());
  }

  #grant(account: Account, grant: Grant): Promise<void> {
    return this.#run([`GRANT ${grant} TO ${account.name}`], () => account.grant(grant));
  }

  #setAge(account: Account, days: number): Promise<void> {
    const update = `UPDATE mysql.user SET password_last_changed = NOW() - INTERVAL ${days} DAY`;
    return this.#run([`${update} WHERE user = '${account.name}'`, 'FLUSH PRIVILEGES'], () => {
      account.passwordDays = days;
    });
  }

  /**
   * Runs the administrator's SQL as one test step. The callback `follow` then updates the expected state of
   * the account.
   */
  #run(statements: readonly string[], follow: () => void): Promise<void> {
    return this.#shop.steps.drift(statements.join('; '), async () => {
      await this.#shop.sql(...statements);
      follow();
    });
  }

  /**
   * Like `#run`, for SQL that must raise no alarm. It waits for a reconcile, because the checks would
   * otherwise pass before the operator has seen the change.
   */
  #runHarmless(statements: readonly string[], follow: () => void): Promise<void> {
    return this.#shop.steps.edit(statements.join('; '), async () => {
      await this.#shop.sql(...statements);
      follow();
    });
  }
}
