/** Draws the parts of statements for one table. Like an application, it refers to rows that it has read. */
import type { Random } from '../../../support/random.ts';
import type { Row } from './application.ts';
import type { Link, Schema, Table } from './schema.ts';

const NOTES = ["'plain'", "'Crème brûlée'", "'trailing  '", "'it''s'", "'100%'", 'NULL', 'UUID()', 'USER()'];
const TIMES = ["'2026-01-01 23:30:00'", "'2026-01-02 00:30:00'", "'2026-06-30 12:00:00.6'", 'NOW()', 'NULL'];

const literal = (value: unknown): string => (typeof value === 'string' ? `'${value}'` : `${value ?? 'NULL'}`);

export class Draw {
  readonly random: Random;
  readonly schema: Schema;
  readonly table: Table;
  /** The table's name. */
  readonly t: string;
  /** A number that no other step of the round has, for new names and keys. */
  readonly serial: number;
  readonly #keys: ReadonlyMap<Table, readonly Row[]>;
  #codes = 0;

  /** `keys` has the key columns of the rows in the table and its parents. */
  constructor(
    random: Random,
    schema: Schema,
    table: Table,
    serial: number,
    keys: Map<Table, readonly Row[]>,
  ) {
    [this.random, this.schema, this.table, this.serial, this.#keys] = [random, schema, table, serial, keys];
    this.t = table.name;
  }

  /** Returns the keys of an existing row, or none if the table is empty. */
  #row(table = this.table): Row {
    const rows = this.#keys.get(table) ?? [];
    return rows.length > 0 ? this.random.pick(rows) : {};
  }

  id(table = this.table): string {
    return literal(this.#row(table).id ?? 1);
  }

  existingCode(): string {
    return literal(this.#row().code ?? 'first');
  }

  newCode(): string {
    return `'${this.random.pick(['sku', 'Ann', 'é'])}-${this.serial}-${this.#codes++}'`;
  }

  where(): string {
    return this.random.pick([
      `id = ${this.id()}`,
      `id IN (${this.id()}, ${this.id()})`,
      `code = ${this.existingCode()}`,
      `v % 9 = ${this.random.below(9)}`,
    ]);
  }

  /** Returns a column list and VALUES with one row for each element of `keys`, which overrides its values. */
  values(...keys: Readonly<Record<string, string>>[]): string {
    const rows = keys.map((own) => ({ ...this.#newRow(), ...own }));
    return `(${Object.keys(rows[0] ?? {})}) VALUES ${rows.map((row) => `(${Object.values(row)})`).join(', ')}`;
  }

  assignment(): string {
    const { random, table } = this;
    return random.pick([
      'v = v + 1',
      `v = ${random.below(100)}, amount = amount / 3`,
      `note = ${random.pick(NOTES)}`,
      `at = ${random.pick(TIMES)}, due = due + INTERVAL 1 DAY`,
      `doc = JSON_SET(doc, '$.state', 'paid', '$.n', ${random.fraction()})`,
      `doc = JSON_ARRAY_APPEND(doc, '$.tags', ${random.below(9)})`,
      ...table.links.map((link) =>
        this.#reference(link)
          .map(([column, value]) => `${column} = ${value}`)
          .join(', '),
      ),
    ]);
  }

  /** Returns a parent, and the condition that joins it as `p` to this table as `c`. */
  join(): { readonly parent: Table; readonly on: string } {
    if (this.table.links.length === 0) return { parent: this.table, on: 'c.id = p.id' };
    const { parent, columns, references } = this.random.pick(this.table.links);
    return { parent, on: columns.map((column, at) => `c.${column} = p.${references[at]}`).join(' AND ') };
  }

  #newRow(): Record<string, string> {
    const { random } = this;
    return {
      tenant: `${1 + random.below(4)}`,
      code: this.newCode(),
      v: `${random.below(100)}`,
      amount: random.pick([`${random.below(99_999) / 100}`, '10 / 3', 'RAND() * 100', 'NULL']),
      note: random.pick(NOTES),
      at: random.pick(TIMES),
      due: random.pick(TIMES),
      doc: `JSON_OBJECT('state', 'new', 'tags', JSON_ARRAY(${random.below(9)}))`,
      ...Object.fromEntries(this.table.links.flatMap((link) => this.#reference(link))),
    };
  }

  #reference({ parent, columns, references }: Link): [string, string][] {
    const row = this.random.chance(0.1) ? {} : this.#row(parent);
    return columns.map((column, at) => [column, literal(row[references[at] ?? ''])]);
  }
}
