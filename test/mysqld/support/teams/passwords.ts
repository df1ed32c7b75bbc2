/**
 * Checks which databases each password that a tenant's connection Secret has ever held can open: on its own
 * Mysql, on that Mysql's standby, and on a restore of its backup.
 */
import type { MysqlDatabase } from '../../../../src/api/database.ts';
import { connectionSecretName } from '../../../../src/api/object-names-labels-and-ports.ts';
import { textIn } from '../../../../src/api/secret-keys-and-values.ts';
import type { Platform } from './platform.ts';
import { reasonOf, type Server, type Snapshot, type Violated } from './snapshot.ts';

interface Account {
  /** The Mysql that has issued the passwords. */
  readonly origin: string;
  readonly team: string;
  readonly user: string;
  readonly passwords: Set<string>;
  /** The passwords that may work: the newest one, and then the one before it. */
  valid: readonly string[];
  /** The uid of the Mysql that has last managed this account. */
  servedBy?: string | undefined;
  /**
   * The account's password from before its Mysql was deleted and recreated on the same volume. It may stop
   * working after a rotation, because a new Mysql cannot tell its volume from an older copy.
   */
  found?: string | undefined;
}

/**
 * The errors for denied access to the server, a database or a table, a missing table and a locked account.
 */
const DENIED = [1044, 1045, 1142, 1146, 3118];

function unlessDenied(error: NodeJS.ErrnoException): undefined {
  if (!DENIED.includes(error.errno ?? 0)) throw error;
}

export const secretOf = (platform: Platform, { metadata }: MysqlDatabase, user: string) =>
  platform.find('Secret', connectionSecretName(metadata.name, user), metadata.namespace);

export class PasswordOracle {
  /** The numbers of successful logins, and of attempts with a password that a rotation has retired. */
  readonly counts = { admitted: 0, retired: 0 };
  readonly #platform: Platform;
  readonly #violated: Violated;
  readonly #accounts = new Map<string, Account>();
  readonly #secrets = new Set<string>();
  /** Caches the databases that a password opens on a server, until that server commits a new transaction. */
  readonly #reached = new Map<string, readonly string[] | undefined>();

  constructor(platform: Platform, violated: Violated) {
    [this.#platform, this.#violated] = [platform, violated];
  }

  async check({ servers, objects }: Snapshot): Promise<void> {
    const promised = objects.flatMap((object) => this.#readSecrets(object));
    for (const account of this.#accounts.values()) {
      if (!servers.get(account.origin)?.isLocked.has(account.user)) account.valid = [];
      const databases = promised.flatMap((one) => (one.account === account ? one.database : []));
      for (const password of account.passwords)
        await this.#checkPassword(account, password, databases, servers);
    }
  }

  async #checkPassword(
    account: Account,
    password: string,
    promised: readonly string[],
    servers: Snapshot['servers'],
  ): Promise<void> {
    const { origin, user, valid } = account;
    const own = servers.get(origin);
    const reached = own && (await this.#reach(account, password, own));
    const isClosed = (database: string) => !reached?.includes(database);
    const age = valid.indexOf(password);
    if (age >= 0 && password !== account.found && promised.some(isClosed))
      this.#violated(
        `the ${age ? 'previous' : 'current'} password fails while Ready`,
        `${user} on ${origin}`,
      );
    // A password must open no more databases on the standby or the restore than on their source, the Mysql
    // `db`.
    for (const [name, server] of origin === 'db' ? servers : []) {
      const more = (await this.#reach(account, password, server))?.filter(isClosed);
      if (more?.length) this.#violated('a password reaches more on a copy', `${user} has ${more} on ${name}`);
    }
  }

  /**
   * Records the passwords in a MysqlDatabase's connection Secrets. Returns the accounts that must be able to
   * use the database, according to its status.
   */
  #readSecrets(object: MysqlDatabase): { account: Account; database: string }[] {
    const [team, origin] = [object.metadata.namespace, object.spec.mysql.name];
    const isReady = reasonOf(object) === 'Ready';
    return object.spec.users.flatMap(({ name: user, ensure }) => {
      const secret = secretOf(this.#platform, object, user);
      const password = textIn(secret, 'password');
      const version = `${secret?.metadata?.uid} ${secret?.metadata?.resourceVersion}`;
      const isNew = secret !== undefined && !this.#secrets.has(version);
      this.#secrets.add(version);
      if (ensure === 'absent' || !(isReady || isNew)) return [];
      const key = `${origin} ${team} ${user}`;
      const account: Account = this.#accounts.get(key) ?? {
        origin,
        team,
        user,
        passwords: new Set(),
        valid: [],
      };
      this.#accounts.set(key, account);
      this.#issue(account, password);
      return isReady ? { account, database: object.spec.name ?? '' } : [];
    });
  }

  #issue(account: Account, password: string): void {
    const uid = this.#platform.find('Mysql', account.origin)?.metadata.uid;
    const [newest] = account.valid;
    if (password !== newest) account.found = account.servedBy === uid ? undefined : newest;
    account.servedBy = uid;
    account.passwords.add(password);
    account.valid = [...new Set([password, ...account.valid])].slice(0, 2);
  }

  /** Returns the databases that the password opens on this server, or undefined if the login fails. */
  async #reach(account: Account, password: string, server: Server): Promise<readonly string[] | undefined> {
    if (server.isLocked.get(account.user) !== false) return undefined;
    const { name } = server.mysql.metadata;
    const key = `${password} ${name} ${server.executed}`;
    if (!this.#reached.has(key)) this.#reached.set(key, await this.#logIn(account, password, server));
    const reached = this.#reached.get(key);
    if (reached && !account.valid.includes(password)) {
      const place = `${server.isWritable ? 'writable' : 'read-only'} ${name}`;
      this.#violated('a password that was rotated away or dropped works', `${account.user} on ${place}`);
    }
    return reached;
  }

  async #logIn({ user, team, valid }: Account, password: string, { mysql, rows }: Server) {
    const { name } = mysql.metadata;
    if (!valid.includes(password)) this.counts.retired += 1;
    const client = await this.#platform.connectWithoutTls(name, user, password).catch(unlessDenied);
    if (!client) return undefined;
    this.counts.admitted += 1;
    const reached: string[] = [];
    for (const database of rows.keys()) {
      if (!(await client.query(`USE ${database}`).catch(unlessDenied))) continue;
      reached.push(database);
      const [found] =
        (await client.query('SELECT 1 FROM t WHERE team <> ?', [team]).catch(unlessDenied)) ?? [];
      if (Array.isArray(found) && found.length > 0)
        this.#violated(
          "a password reads another team's rows",
          `${user} of ${team} reads ${database} on ${name}`,
        );
    }
    await client.end();
    return reached;
  }
}
