/**
 * Builds the queries that find the reverted rows of a step which would violate a constraint. The primary is
 * sent the rows without foreign key checks, because a cascade would reach good rows.
 */
import type { ConflictKind } from '../../api/undo.ts';
import type { TableName } from '../../mysql/sql/catalog.ts';
import { all, areSame, matches } from '../base/column-sql.ts';
import { columnsNamed, type ForeignKey, isSameTable, type KeyPart, namesOf } from '../base/table-shape.ts';
import { ID, ROW } from '../base/workspace.ts';
import type { Journal, TableStep } from './journal.ts';
import type { LiveRows, Values } from './live-rows.ts';
import { isOfStep, type PartRange } from './revert-rows.ts';
import { INEXACT, tableNamed, type WorkingTables } from './working-tables.ts';

export interface ConstraintCheck {
  readonly conflict: ConflictKind;
  /**
   * Copies the further live rows on which the check depends. Returns the FROM clauses in which `c` is a
   * change that violates the constraint.
   */
  readonly prepare: () => Promise<readonly string[]>;
}

const named = (names: readonly string[]): KeyPart[] => names.map((name) => ({ name }));

/** True if reverting a step may give a row other values in these columns. */
export const mayChange = ({ table, changed }: TableStep, names: readonly string[]): boolean =>
  columnsNamed(table.shape, names).some((column) =>
    column.generated ? changed.length > 0 : changed.includes(column),
  );

export class ConstraintChecks {
  /** The working tables that the checks have created. */
  readonly created: string[] = [];
  readonly #journal: Journal;
  readonly #live: LiveRows;
  readonly #steps: readonly TableStep[];
  readonly #parts: PartRange;

  constructor(journal: Journal, live: LiveRows, steps: readonly TableStep[], parts: PartRange) {
    this.#journal = journal;
    this.#live = live;
    this.#steps = steps;
    this.#parts = parts;
  }

  /** Returns the checks that the step can fail. */
  all(): ConstraintCheck[] {
    return this.#steps.flatMap((step) => {
      const { shape } = step.table;
      const gives = (names: readonly string[]): boolean =>
        step.kinds.has('putBack') || mayChange(step, names);
      const takes = (names: readonly string[]): boolean => step.kinds.has('remove') || mayChange(step, names);
      const { foreignKeys } = this.#journal;
      const hasJson = shape.columns.some(({ type }) => type === 'json');
      return [
        ...shape.checks.filter(() => gives(namesOf(shape.columns))).map((check) => this.#check(step, check)),
        ...shape.uniques.filter((key) => gives(namesOf(key))).map((key) => this.#unique(step, key)),
        ...shape.uniques
          .filter((key) => hasJson && mayChange(step, namesOf(key)))
          .map((key) => this.#json(step, key)),
        ...foreignKeys
          .filter((one) => isSameTable(one.child, shape) && gives(one.columns))
          .map((one) => this.#parent(step, one)),
        ...foreignKeys
          .filter((one) => isSameTable(one.parent, shape) && takes(one.parentColumns))
          .map((one) => this.#children(step, one)),
      ];
    });
  }

  #isReverted(alias: string, step: TableStep): string {
    return `${isOfStep(alias, step, this.#parts)} AND ${alias}.state = 'reverted'`;
  }

  /**
   * Selects as `v` the reverted rows whose values in these columns are new (`merged`), or are given up
   * (`saved`). `joins` follow those tables.
   */
  #values(step: TableStep, side: 'merged' | 'saved', names: readonly string[], joins = ''): Values {
    const { table } = step;
    const columns = columnsNamed(table.shape, names);
    const from = `changes AS c STRAIGHT_JOIN ${table[side]} AS v ON v.${ROW} = c.${ROW}
      LEFT JOIN ${table[side === 'merged' ? 'saved' : 'merged']} AS other ON other.${ROW} = c.${ROW} ${joins}
      WHERE ${this.#isReverted('c', step)} AND (other.${ROW} IS NULL OR NOT ${areSame('v', 'other', columns)})`;
    return { columns, from };
  }

  /** Returns a working table that has the rows of a live table with these values. */
  async #rowsWith(table: TableName, names: readonly string[], values: Values): Promise<string> {
    const own = tableNamed(this.#journal.tables, table);
    if (own) await this.#live.copy(own, names, values, 'SHARE');
    else this.created.push(await this.#live.lookUp(table, names, values));
    return own?.merged ?? String(this.created.at(-1));
  }

  #check(step: TableStep, expression: string): ConstraintCheck {
    const violating = `SELECT ${ROW} FROM ${step.table.merged} WHERE ${expression} IS FALSE`;
    const from = `changes AS c WHERE ${this.#isReverted('c', step)} AND c.${ROW} IN (${violating})`;
    return { conflict: 'check', prepare: async () => [from] };
  }

  #unique(step: TableStep, key: readonly KeyPart[]): ConstraintCheck {
    const { shape, merged } = step.table;
    const names = namesOf(key);
    const prepare = async (): Promise<string[]> => {
      // The rows with the keys of the mistake have been copied already.
      if (key !== shape.key) await this.#rowsWith(shape, names, this.#values(step, 'merged', names));
      return [this.#values(step, 'merged', names, `STRAIGHT_JOIN ${merged} AS x ON ${isRival(key)}`).from];
    };
    return { conflict: 'duplicate', prepare };
  }

  /**
   * A row whose unique value goes to another row is deleted and inserted again, with the JSON of its copy.
   */
  #json(step: TableStep, key: readonly KeyPart[]): ConstraintCheck {
    const { live, merged } = step.table;
    const joins = `STRAIGHT_JOIN ${live} AS l ON l.${ROW} = c.${ROW} AND l.${INEXACT} STRAIGHT_JOIN ${merged} AS x ON ${isRival(key)}`;
    const from = `${this.#values(step, 'saved', namesOf(key), joins).from} AND c.kind = 'change'`;
    return { conflict: 'json', prepare: async () => [from] };
  }

  #parent(step: TableStep, { parent, columns, parentColumns }: ForeignKey): ConstraintCheck {
    const refersTo = (alias: string): string => matches('v', named(columns), alias, named(parentColumns));
    const prepare = async (): Promise<string[]> => {
      const values = this.#values(step, 'merged', columns);
      const parents = await this.#rowsWith(parent, parentColumns, values);
      const isOrphan = `${matches('v', named(columns), 'v')} AND NOT EXISTS (SELECT 1 FROM ${parents} AS p WHERE ${refersTo('p')})`;
      const own = tableNamed(this.#journal.tables, parent);
      // If the row's own parent could not get its key back, a row with that key is another one.
      const lostParent = own && [
        this.#values(
          step,
          'merged',
          columns,
          `STRAIGHT_JOIN ${own.before} AS p ON ${refersTo('p')} STRAIGHT_JOIN changes AS pc ON pc.${ID} = p.${ID}
            AND pc.step >= c.step AND pc.state = 'blocked' AND ${hadOtherValues(own, parentColumns)}`,
        ).from,
      ];
      return [`${values.from} AND ${isOrphan}`, ...(lostParent ?? [])];
    };
    return { conflict: 'noParent', prepare };
  }

  #children(step: TableStep, { child, columns, parentColumns }: ForeignKey): ConstraintCheck {
    const prepare = async (): Promise<string[]> => {
      const children = await this.#rowsWith(child, columns, this.#values(step, 'saved', parentColumns));
      // A child that this step has pointed at the values refers to the row that gets them, if there is one.
      const own = this.#steps.find(({ table }) => isSameTable(table.shape, child));
      const isOld = own
        ? `k.${ROW} NOT IN (SELECT c.${ROW} FROM ${this.#values(own, 'merged', columns).from})`
        : 'TRUE';
      const join = `STRAIGHT_JOIN ${children} AS k ON ${all([matches('k', named(columns), 'v', named(parentColumns)), isOld])}`;
      return [this.#values(step, 'saved', parentColumns, join).from];
    };
    return { conflict: 'hasChildren', prepare };
  }
}

/**
 * Returns the condition that the row `x` is another one than `v`, but has the same values in a unique key.
 */
const isRival = (key: readonly KeyPart[]): string => `${matches('x', key, 'v')} AND x.${ROW} <> v.${ROW}`;

/** Returns the condition that the mistake has deleted the row `p`, or changed it in these columns. */
const hadOtherValues = ({ shape, after }: WorkingTables, names: readonly string[]): string =>
  `NOT EXISTS (SELECT 1 FROM ${after} AS a WHERE a.${ID} = p.${ID} AND ${areSame('a', 'p', columnsNamed(shape, names))})`;
