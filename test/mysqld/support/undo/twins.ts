/**
 * Plays a seeded history of writes in two databases. Only one of them gets the mistakes, so the other shows
 * what an undo must lead to.
 */
import type { Connection } from 'mysql2/promise';
import type { ConflictRow } from '../../../../src/api/undo.ts';
import type { Random } from '../../../support/random.ts';
import type { ColumnType } from '../copy-values.ts';
import type { GtidsOf, History } from './history.ts';

/**
 * Each row has a `uid` that never changes. A cell is named `uid column`, and `uid uid` stands for the row.
 */
type Cells = Map<string, string>;
/** The new values of the cells that a write has changed. A deleted row has only `uid uid`, as undefined. */
type Delta = Map<string, string | undefined>;

const uidOf = (cell: string): string => cell.slice(0, cell.indexOf(' '));

function deltaOf(before: Cells, after: Cells): Delta {
  const changed = [...after].filter(([cell, value]) => before.get(cell) !== value);
  const deleted = [...before.keys()].filter((cell) => cell.endsWith(' uid') && !after.has(cell));
  return new Map<string, string | undefined>([
    ...changed,
    ...deleted.map((cell) => [cell, undefined] as const),
  ]);
}

const LOG_SETTINGS = [
  'binlog_row_image = FULL',
  'binlog_row_image = MINIMAL',
  'binlog_row_image = NOBLOB',
  'binlog_transaction_compression = ON',
  'binlog_transaction_compression = OFF',
  "binlog_row_value_options = 'PARTIAL_JSON'",
];

export class Twins implements History {
  readonly live: string;
  readonly #twin: string;
  readonly #db: Connection;
  readonly #random: Random;
  readonly #types: readonly ColumnType[];
  readonly #columns: Readonly<Record<string, readonly string[]>>;
  #serial = 100;
  /** The values that mistakes have written, as `cell value`. */
  readonly #mistaken = new Set<string>();
  /** The rows that a good write has changed only because of a mistake, or has given another key after one. */
  readonly #dependent = new Set<string>();
  /** The cells that a good write has set last, with their values. */
  readonly #written: Delta = new Map();
  /** The rows by table and key, as they were after each mistake. */
  readonly #keys: (readonly [string, string])[] = [];
  readonly gtids: string[] = [];
  readonly log: string[] = [];

  constructor(db: Connection, name: string, random: Random, types: readonly ColumnType[]) {
    [this.live, this.#twin, this.#db, this.#random, this.#types] = [
      `live${name}`,
      `twin${name}`,
      db,
      random,
      types,
    ];
    this.#columns = {
      users: ['id', 'email', 'score', 'doubled', 'doc', ...types.map((_, at) => `c${at}`)],
      orders: ['id', 'user_id', 'total'],
      items: ['order_id', 'n', 'amount'],
      notes: ['id', 'user_id', 'score'],
    };
  }

  get isIndependent(): boolean {
    return this.#dependent.size === 0;
  }

  async create(): Promise<void> {
    const follows = (action: string) => `ON DELETE ${action} ON UPDATE CASCADE`;
    const statements = [
      `CREATE TABLE users (id INT PRIMARY KEY, uid VARCHAR(20), email INT UNIQUE, score INT, doubled BIGINT AS (score * 2) ${this.#random.pick(['STORED', 'VIRTUAL'])},
        doc JSON, ${this.#types.map(({ type }, at) => `c${at} ${type} NULL`)}, KEY (doubled))`,
      `CREATE TABLE orders (id INT PRIMARY KEY, uid VARCHAR(20), user_id INT, total INT, FOREIGN KEY (user_id) REFERENCES users (id) ${follows('CASCADE')})`,
      `CREATE TABLE items (order_id INT, n INT, uid VARCHAR(20), amount INT, PRIMARY KEY (order_id, n), FOREIGN KEY (order_id) REFERENCES orders (id) ${follows('CASCADE')})`,
      `CREATE TABLE notes (id INT PRIMARY KEY, uid VARCHAR(20), user_id INT, score INT, FOREIGN KEY (user_id) REFERENCES users (id) ${follows('SET NULL')})`,
      `CREATE TRIGGER noted AFTER INSERT ON orders FOR EACH ROW INSERT INTO notes VALUES (NEW.total, CONCAT('n', NEW.total), NEW.user_id, 0)`,
      ...[1, 2, 3, 4, 5].map((id) => this.#newUser(id)),
      ...[1, 2, 3, 4, 5].map((id) => this.#newOrder(id)),
      ...[1, 2, 3, 4, 5].map(() => this.#newItem()),
    ];
    for (const database of [this.live, this.#twin])
      for (const statement of [`CREATE DATABASE ${database}`, `USE ${database}`, ...statements])
        await this.#db.query(statement);
    this.log.push(...statements);
  }

  #next = (): number => ++this.#serial;
  #id = (): number => 1 + this.#random.below(6);
  #value = ({ edges, any }: ColumnType): string =>
    this.#random.chance(0.5) ? any(this.#random) : this.#random.pick([...edges, 'NULL']);

  #newUser(id: number, email = id): string {
    return `INSERT IGNORE INTO users (id, uid, email, score, doc, ${this.#types.map((_, at) => `c${at}`)})
      VALUES (${id}, 'u${this.#next()}', ${email}, ${this.#next()}, '{"a": "some text", "b": 0.1}', ${this.#types.map(this.#value)})`;
  }
  #newOrder = (id: number) =>
    `INSERT IGNORE INTO orders VALUES (${id}, 'o${this.#next()}', ${this.#id()}, ${this.#next()})`;
  #newItem = () =>
    `INSERT IGNORE INTO items VALUES (${this.#id()}, ${this.#id()}, 'i${this.#next()}', ${this.#next()})`;

  /** Returns a write to one row, or a mistake that reaches several. */
  #write(isMistake: boolean): string {
    const where = (key = 'id') =>
      `WHERE ${key} ${isMistake ? this.#random.pick(['>=', '<=', '<>']) : '='} ${this.#id()}`;
    const at = this.#random.below(this.#types.length);
    const typed = () =>
      `UPDATE IGNORE users SET c${at} = ${this.#value(this.#random.pick(this.#types.slice(at, at + 1)))} ${where()}`;
    return this.#random.pick([
      typed,
      typed,
      typed,
      () => `UPDATE users SET score = ${this.#next()} ${where()}`,
      () => `UPDATE users SET doc = JSON_REPLACE(doc, '$.a', '${this.#next()}') ${where()}`,
      () => `UPDATE users SET email = email + 1 ${where()} ORDER BY email DESC`,
      () => `UPDATE orders SET total = ${this.#next()} ${where()}`,
      () => `UPDATE orders SET user_id = ${this.#id()} ${where()}`,
      () => `UPDATE items SET amount = ${this.#next()} ${where('order_id')}`,
      () =>
        `UPDATE ${this.#random.pick(['users', 'orders'])} SET id = id + ${this.#random.pick([1, 10])} ${where()} ORDER BY id DESC`,
      () => `DELETE FROM ${this.#random.pick(['users', 'orders', 'notes'])} ${where()}`,
      () => this.#newUser(this.#id() + 2, this.#id() + 2),
      () => this.#newOrder(this.#id() + 2),
      () => (isMistake && this.#random.chance(0.3) ? 'TRUNCATE items' : this.#newItem()),
    ])();
  }

  async #cells(database: string): Promise<Cells> {
    const exact = (column: string): string => {
      const isFloat = /^(FLOAT|DOUBLE)/i.test(this.#types[Number(column.slice(1))]?.type ?? '');
      return `HEX(CAST(${column}${isFloat ? ' * 1e0' : ''} AS BINARY))`;
    };
    const selects = Object.entries(this.#columns).map(
      ([table, columns]) =>
        `SELECT uid, JSON_OBJECT('uid', '${table}', ${columns.map((one) => `'${one}', ${exact(one)}`)}) AS cells FROM ${database}.${table}`,
    );
    const [rows] = await this.#db.query(selects.join(' UNION ALL '));
    return new Map(
      (rows as { uid: string; cells: object }[]).flatMap(({ uid, cells }) =>
        Object.entries(cells).map(([column, value]) => [`${uid} ${column}`, `${value}`] as const),
      ),
    );
  }

  async #run(database: string, statement: string): Promise<Delta> {
    const before = await this.#cells(database);
    await this.#db.query(`USE ${database}`);
    // A write may violate a key, and then changes nothing.
    await this.#db
      .query(statement)
      .catch((error) => ([1062, 1452, 1761].includes(error.errno) ? undefined : Promise.reject(error)));
    return deltaOf(before, await this.#cells(database));
  }

  async play(gtidsOf: GtidsOf): Promise<void> {
    for (let count = 1 + this.#random.below(3); count > 0; count -= 1) {
      const statement = this.#write(true);
      await this.#db.query(`SET ${this.#random.pick(LOG_SETTINGS)}`);
      let delta: Delta = new Map();
      this.gtids.push(await gtidsOf(async () => (delta = await this.#run(this.live, statement))));
      this.log.push(`mistake: ${statement}`);
      for (const [cell, value] of delta) {
        this.#mistaken.add(`${cell} ${value}`).add(uidOf(cell));
        this.#written.delete(cell);
      }
      this.#keys.push(...keysIn(await this.#cells(this.live)));
      for (let writes = this.#random.below(count === 1 ? 8 : 3); writes > 0; writes -= 1)
        await this.#goodWrite();
    }
  }

  async #goodWrite(): Promise<void> {
    const statement = this.#write(false);
    await this.#db.query('BEGIN');
    const [live, twin] = [await this.#run(this.live, statement), await this.#run(this.#twin, statement)];
    const isIn = (delta: Delta, cell: string, value: string | undefined) =>
      delta.has(cell) && delta.get(cell) === value;
    // No undo can know of a write that a mistake has kept from having its effect, or that repeats its value.
    const isUnknowable =
      [...twin].some(([cell, value]) => !isIn(live, cell, value)) ||
      [...live].some(([cell, value]) => value !== undefined && this.#mistaken.has(`${cell} ${value}`));
    await this.#db.query(isUnknowable ? 'ROLLBACK' : 'COMMIT');
    if (isUnknowable) return;
    this.log.push(`good: ${statement}`);
    const isReferenceMoved = await this.#movedReferences(live);
    for (const [cell, value] of live) {
      const movesRow = /(^| )(order_)?id$/.test(cell) && this.#mistaken.has(uidOf(cell));
      if (movesRow || isReferenceMoved(cell) || !isIn(twin, cell, value)) this.#dependent.add(uidOf(cell));
      this.#written.set(cell, value);
    }
  }

  /**
   * Returns a test for the written foreign keys that mean another row than in the twin, as after shifted
   * keys.
   */
  async #movedReferences(written: Delta): Promise<(cell: string) => boolean> {
    const parentOf = (cell: string) => ({ user_id: 'users', order_id: 'orders' })[cell.replace(/.* /, '')];
    if (![...written.keys()].some(parentOf)) return () => false;
    const [live, twin] = [
      new Map(keysIn(await this.#cells(this.live))),
      new Map(keysIn(await this.#cells(this.#twin))),
    ];
    return (cell) => {
      const key = `${parentOf(cell)} ${Buffer.from(written.get(cell) ?? '', 'hex')}`;
      return live.get(key) !== twin.get(key);
    };
  }

  async violations(conflicts: readonly ConflictRow[]): Promise<string[]> {
    const [live, twin] = [await this.#cells(this.live), await this.#cells(this.#twin)];
    const reported = new Set(
      conflicts
        .filter(({ database }) => database === this.live)
        .flatMap(({ table, key, before }) =>
          before
            ? [before.uid]
            : this.#keys.flatMap(([id, uid]) => (id === `${table} ${Object.values(key)}` ? [uid] : [])),
        ),
    );
    const mayDiffer = (uid: string): boolean => reported.has(uid) || this.#dependent.has(uid);
    const different = [...deltaOf(twin, live)].filter(([cell]) => !mayDiffer(uidOf(cell)));
    // A later write stays, unless a later write has deleted its row, or a later mistake has and the row is a
    // reported conflict. Keys follow their parents.
    const isDeleted = (uid: string): boolean =>
      this.#written.has(`${uid} uid`) || (this.#mistaken.has(`${uid} uid undefined`) && reported.has(uid));
    const lost = [...this.#written].filter(([cell, value]) =>
      value === undefined
        ? live.has(cell)
        : !/id$/.test(cell) && live.get(cell) !== value && !isDeleted(uidOf(cell)),
    );
    const [orphans] = await this.#db.query(
      [
        ['orders', 'user_id', 'users'],
        ['notes', 'user_id', 'users'],
        ['items', 'order_id', 'orders'],
      ]
        .map(
          ([child, key, parent]) =>
            `SELECT uid FROM ${this.live}.${child} WHERE ${key} NOT IN (SELECT id FROM ${this.live}.${parent})`,
        )
        .join(' UNION '),
    );
    return [
      ...different.map(([cell, value]) => `${cell} is ${value}, but ${twin.get(cell)} in the twin`),
      ...lost.map(([cell]) => `the later write to ${cell} is lost`),
      ...(orphans as { uid: string }[]).map(({ uid }) => `${uid} is an orphan`),
    ];
  }

  async drop(): Promise<void> {
    for (const database of [this.live, this.#twin]) await this.#db.query(`DROP DATABASE ${database}`);
  }

  cells(): Promise<Cells> {
    return this.#cells(this.live);
  }

  async equalsTwin(): Promise<boolean> {
    return deltaOf(await this.#cells(this.#twin), await this.#cells(this.live)).size === 0;
  }
}

/** Returns each row's table and key, as `table 1,2`, with its uid. */
function keysIn(cells: Cells): (readonly [string, string])[] {
  return [...cells]
    .filter(([cell]) => cell.endsWith(' uid'))
    .map(([cell, table]) => {
      const key = (table === 'items' ? ['order_id', 'n'] : ['id']).map((column) =>
        Buffer.from(cells.get(`${uidOf(cell)} ${column}`) ?? '', 'hex').toString(),
      );
      return [`${table} ${key}`, uidOf(cell)];
    });
}
