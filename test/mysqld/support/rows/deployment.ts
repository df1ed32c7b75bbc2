/** Runs the whole operator with one group of three members and its backups, and acts on it as a user does. */
import assert from 'node:assert/strict';
import { mkdir, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Connection } from 'mysql2/promise';
import { conditionOf, type Mysql } from '../../../../src/api/mysql.ts';
import { ANNOTATION } from '../../../../src/api/object-names-labels-and-ports.ts';
import { contains, parseGtidSet } from '../../../../src/mysql/gtid.ts';
import { messageOf } from '../../../../src/util/error-message.ts';
import { eventually } from '../../../support/eventually.ts';
import { temporaryFolder } from '../../../support/folder.ts';
import { atLeast } from '../installation.ts';
import { connectAs } from '../pod.ts';
import { Site } from '../site.ts';
import { isHealthy, isProtected } from './judge.ts';
import { DATABASE, Member, type Tables } from './members.ts';

const NAME = 'db';
const USER = 'app';
const store = { bucket: 'backups', credentialsSecret: 's3' };
/** The messages of a restore whose Job has failed once, or for good. */
const FAILED_RESTORE = /has not succeeded yet|is retried after an hour/;

const { FOREIGN_KEYS = 'server' } = process.env;
assert.match(FOREIGN_KEYS, /^(server|native)$/, 'FOREIGN_KEYS must be server or native');
/** Before MySQL 9.6, InnoDB always runs the cascades of foreign keys itself. */
const HAS_CHOICE = atLeast('9.6.0');
export const HAS_NATIVE_KEYS: boolean = !HAS_CHOICE || FOREIGN_KEYS === 'native';
const settings = HAS_CHOICE && {
  config: { 'loose-innodb_native_foreign_keys': HAS_NATIVE_KEYS ? 'ON' : 'OFF' },
};

export class Deployment implements AsyncDisposable {
  readonly members: Member[] = [];
  readonly #stack: AsyncDisposableStack;
  readonly #site: Site;
  readonly #archive: string;
  #names = 0;

  private constructor(stack: AsyncDisposableStack, site: Site, archive: string) {
    [this.#stack, this.#site, this.#archive] = [stack, site, archive];
  }

  /** Returns a Mysql that is Healthy and Protected. */
  static async create(): Promise<Deployment> {
    await using stack = new AsyncDisposableStack();
    const buckets = stack.use(temporaryFolder()).path;
    await mkdir(join(buckets, store.bucket));
    process.env.ARCHIVE_EVERY ??= '3';
    process.env.REPEAT ??= '3';
    const site = stack.use(await Site.create('--buckets', buckets));
    await site.setSecret('s3', { AWS_ACCESS_KEY_ID: 'me', AWS_SECRET_ACCESS_KEY: 'secret' });
    await site.apply(NAME, {
      backup: { store },
      databases: [{ name: DATABASE }],
      users: [{ name: USER, owner: [DATABASE] }],
      ...settings,
    });
    await site.until(NAME, 'Healthy', /./, 300);
    await eventually('the first backup', 300, async () => isProtected(await site.mysql(NAME)));
    const password = await site.secret(`${NAME}-credentials`, 'root-password');
    const members: Member[] = [];
    for (const port of await site.members(NAME)) {
      // A member's server_id is its pod's ordinal plus one.
      const [{ id } = {}] = await site.sql(NAME, ['SELECT @@server_id AS id'], port);
      members.push(stack.use(new Member(`${NAME}-${Number(id) - 1}`, port, password)));
    }
    const deployment = new Deployment(
      stack.move(),
      site,
      join(buckets, store.bucket, 'default', NAME, 'log'),
    );
    deployment.members.push(...members);
    return deployment;
  }

  mysql(): Promise<Mysql> {
    return this.#site.mysql(NAME);
  }

  /** Returns the primary's rows, and the transactions that have made them. */
  written(): Promise<{ readonly executed: string; readonly tables: Tables }> {
    return eventually("the primary's rows", 120, async () => {
      const { status } = await this.mysql();
      const primary = this.members.find(({ name }) => name === status?.primary);
      return primary && { executed: await primary.executed(), tables: await primary.tables() };
    });
  }

  /** Logs in through the Service with the application's account, which only owns its database. */
  connect(): Promise<Connection> {
    return eventually('the application logs in', 120, async () => {
      const password = await this.#site.secret(`${NAME}-${USER}`, 'password');
      const connection = await connectAs(USER, password, await this.#site.port(NAME));
      await connection.query(`USE ${DATABASE}`);
      return connection;
    });
  }

  async requestRebuild(member: string): Promise<void> {
    await this.#site.kubectl(['annotate', '--overwrite', 'mysql', NAME, `${ANNOTATION.rebuild}=${member}`]);
  }

  async requestBackup(): Promise<void> {
    await this.#site.kubectl(['create', 'job', `by-hand-${++this.#names}`, `--from=cronjob/${NAME}-backup`]);
  }

  /**
   * Returns whether the bucket has these transactions. It reads the indexes of the binlog segments, because
   * the status reports the archive's progress only every few minutes.
   */
  async hasArchived(executed: string): Promise<boolean> {
    const sets = [(await this.mysql()).status?.backup?.lastSuccessfulBackup?.gtidExecuted];
    const names = await readdir(this.#archive, { recursive: true });
    const newest = names
      .filter((name) => name.endsWith('.json'))
      .sort()
      .at(-1);
    if (newest) {
      const { before, added } = JSON.parse(await readFile(join(this.#archive, newest), 'utf8'));
      sets.push(before, added);
    }
    return contains(parseGtidSet(sets.filter(Boolean).join()), parseGtidSet(executed));
  }

  /** Restores the newest point into a new Mysql. Returns its rows, or the message of its failure. */
  async restore(): Promise<Tables | string> {
    const site = this.#site;
    const name = `copy${++this.#names}`;
    await site.apply(name, { size: 1, restore: { name: NAME, store }, ...settings });
    try {
      const failure = await eventually(`the restore into ${name} ends`, 300, async () => {
        const copy = await site.mysql(name);
        const message = conditionOf(copy.status, 'Ready')?.message ?? '';
        if (isHealthy(copy)) return '';
        assert.match(message, FAILED_RESTORE);
        return message;
      }).catch(messageOf);
      if (failure) return failure;
      const password = await site.secret(`${name}-credentials`, 'root-password');
      using copy = new Member(name, await site.port(name), password);
      return await eventually(`${name} answers`, 60, () => copy.tables());
    } finally {
      await site.remove(name);
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }
}
