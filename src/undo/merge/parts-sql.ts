/**
 * Builds the statements that put the changes of an undo in order, and assign them to parts. A part is one
 * transaction, and a change is what one step has done to one row (see changes.ts). All changes of one row
 * form a chain, which is committed as a whole. The statements use three tables:
 * - `chains` has a row for each chain. Its ID is that of the chain's newest change.
 * - `waits` has the pairs of chains of which the `later` one must not be reverted before the `earlier` one.
 * - `depths` has each chain's depth, which is the length of the longest sequence of chains that it waits for.
 */
import { areSame, listOf, matches, of } from '../base/column-sql.ts';
import { sql } from '../base/sql.ts';
import { columnsNamed, type ForeignKey, type KeyPart, named, namesOf } from '../base/table-shape.ts';
import { ID } from '../base/workspace.ts';
import type { TableStep } from './changes.ts';
import { tableNamed, type WorkingTables } from './working-tables.ts';

/**
 * The approximate size of a part. It is far below the smallest transaction size limit that a group has, and
 * keeps each part's locks brief.
 */
export const PART_BYTES = 4 * 2 ** 20;

export const CREATE_ORDER_TABLES = [
  `CREATE TABLE chains (${ID} BIGINT PRIMARY KEY, oldest BIGINT, tbl INT, bytes BIGINT, part INT)`,
  'CREATE TABLE waits (earlier BIGINT, later BIGINT, KEY (later))',
  `CREATE TABLE depths (${ID} BIGINT PRIMARY KEY, depth INT)`,
];
export const DROP_ORDER_TABLES = 'DROP TABLE chains, waits, depths';

/** Returns the condition that a change belongs to these steps, which must be consecutive and newest first. */
const isOfSteps = (steps: readonly TableStep[]): string =>
  `changes.tbl IN (${[...new Set(steps.map(({ table }) => table.number))].join(', ')}) AND changes.step BETWEEN ${steps.at(-1)?.step} AND ${steps[0]?.step}`;

/**
 * Returns the statements that give all changes of the same row the same `chain`. They follow each row by its
 * primary key through the table's `steps`, which must be newest first.
 */
export function linkChains(table: WorkingTables, steps: readonly TableStep[]): string[] {
  const { key } = table.shape;
  const recorded = (side: string, step: TableStep, kinds: string): string => sql`
    ${side} AS recorded ON recorded.${ID} = changes.${ID} AND ${isOfSteps([step])} AND changes.kind IN (${kinds})`;
  // The temporary table `heads` maps a primary key to the chain of the row that had this key at the oldest
  // step handled so far. `join` adds a step's changes to the chains that it finds there, and `advance` then
  // enters the keys under which the next older step will find those rows.
  const join = (side: string, step: TableStep, kinds: string): string => sql`
    UPDATE changes STRAIGHT_JOIN ${recorded(side, step, kinds)}
      STRAIGHT_JOIN heads ON ${matches('heads', key, 'recorded')}
    SET changes.chain = heads.${ID}`;
  const advance = (side: string, step: TableStep, kinds: string): string => sql`
    REPLACE INTO heads (${ID}, ${listOf('', key)})
    SELECT changes.chain, ${listOf('recorded', key)} FROM changes STRAIGHT_JOIN ${recorded(side, step, kinds)}`;
  return [
    `CREATE TEMPORARY TABLE heads (PRIMARY KEY (${listOf('', key)})) SELECT ${ID}, ${listOf('', key)} FROM ${table.before} LIMIT 0`,
    ...steps.flatMap((step) => [
      join(table.after, step, "'change', 'remove'"),
      join(table.before, step, "'putBack'"),
      advance(table.after, step, "'remove'"),
      advance(table.before, step, "'change', 'putBack'"),
    ]),
    'DROP TEMPORARY TABLE heads',
  ];
}

/** `size` is the expression for the bytes of one change. */
export const listChains = (steps: readonly TableStep[], size: string): string => sql`
  INSERT INTO chains (${ID}, oldest, tbl, bytes)
  SELECT chain, MIN(${ID}), MIN(tbl), SUM(${size}) FROM changes WHERE ${isOfSteps(steps)} GROUP BY chain`;

type Side = readonly [table: WorkingTables, moment: 'before' | 'after', columns: readonly KeyPart[]];

/** Returns the statements that fill `waits`. */
export function listWaits(steps: readonly TableStep[], foreignKeys: readonly ForeignKey[]): string[] {
  const tables = [...new Set(steps.map(({ table }) => table))];
  const insert = (earlier: Side, later: Side): string => sql`
    INSERT INTO waits SELECT earlier.${ID}, later.${ID}
    FROM (${valuesOnlyAt(earlier, steps)}) AS earlier
      JOIN (${valuesOnlyAt(later, steps)}) AS later
      ON ${matches('earlier', earlier[2], 'later', later[2])} AND earlier.${ID} <> later.${ID}`;
  // A row must give up a unique value before another row gets it back.
  const byValue = tables.flatMap((table) =>
    table.shape.uniques.map((key) => insert([table, 'after', key], [table, 'before', key])),
  );
  const byReference = foreignKeys.flatMap((foreignKey) => {
    const [parent, child] = [tableNamed(tables, foreignKey.parent), tableNamed(tables, foreignKey.child)];
    if (!parent || !child) return [];
    const [referenced, referring] = [named(foreignKey.parentColumns), named(foreignKey.columns)];
    // A parent must be put back before its children, and must be removed after them.
    return [
      insert([parent, 'before', referenced], [child, 'before', referring]),
      insert([child, 'after', referring], [parent, 'after', referenced]),
    ];
  });
  return [...byValue, ...byReference];
}

/**
 * Selects each chain with the values that its row had in some columns before each of its changes, or after
 * each, as `moment` says. It leaves out the values that the row also has at the opposite end of the chain. So
 * `before` selects values that the undo gives back, and `after` values that it takes away.
 */
function valuesOnlyAt([table, moment, parts]: Side, steps: readonly TableStep[]): string {
  const columns = columnsNamed(table.shape, namesOf(parts));
  const [ownEnd, otherEnd] = moment === 'before' ? ['oldest', ID] : [ID, 'oldest'];
  return sql`
    SELECT DISTINCT chains.${ID}, ${columns.map((column) => of('recorded', column)).join(', ')} FROM changes
      STRAIGHT_JOIN ${table[moment]} AS recorded ON recorded.${ID} = changes.${ID}
      STRAIGHT_JOIN chains ON chains.${ID} = changes.chain
      STRAIGHT_JOIN ${table[moment]} AS own_end ON own_end.${ID} = chains.${ownEnd}
      LEFT JOIN ${table[moment === 'before' ? 'after' : 'before']} AS other_end ON other_end.${ID} = chains.${otherEnd}
    WHERE ${isOfSteps(steps.filter((step) => step.table === table))}
      AND (other_end.${ID} IS NULL OR NOT ${areSame('recorded', 'other_end', columns)})`;
}

const hasDepth = (chain: string): string => `EXISTS (SELECT 1 FROM depths WHERE depths.${ID} = ${chain})`;

/**
 * Builds one round of a topological sort. It inserts into `depths` each chain of changes that is not there
 * yet, if all chains that must be reverted before it already are.
 */
export const placeReadyChains = (depth: number): string => sql`
  INSERT INTO depths SELECT chains.${ID}, ${depth} FROM chains
  WHERE NOT ${hasDepth(`chains.${ID}`)}
    AND NOT EXISTS (SELECT 1 FROM waits WHERE waits.later = chains.${ID} AND NOT ${hasDepth('waits.earlier')})`;

/**
 * Selects, for each table, the bytes of the chains that have no depth. They wait for a cycle, or for a longer
 * sequence of chains than `MAX_DEPTH` in divide-into-parts.ts allows.
 */
export const MEASURE_REST = `SELECT tbl, SUM(bytes) FROM chains WHERE NOT ${hasDepth(`chains.${ID}`)} GROUP BY tbl`;

export const placeRest = (depth: number): string =>
  `INSERT INTO depths SELECT chains.${ID}, ${depth} FROM chains WHERE NOT ${hasDepth(`chains.${ID}`)}`;

/**
 * Assigns each chain that has a depth to a part, in the order of depth, with about PART_BYTES in each part.
 * Within a depth, the highest IDs come first. IDs follow the order of the primary key, so the first part
 * raises the AUTO_INCREMENT counter of a truncated table above the rows that are yet to come back.
 */
export const assignParts = (firstPart: number): string => sql`
  UPDATE (
    SELECT ${ID}, SUM(bytes) OVER (ORDER BY depth, ${ID} DESC ROWS UNBOUNDED PRECEDING) - bytes AS offset
    FROM depths JOIN chains USING (${ID})
  ) AS placed STRAIGHT_JOIN chains ON chains.${ID} = placed.${ID}
  SET chains.part = ${firstPart} + placed.offset DIV ${PART_BYTES}`;

/** Copies the chains' parts to their changes. The chains without a depth share the part `lastPart`. */
export const copyParts = (steps: readonly TableStep[], lastPart: number): string => sql`
  UPDATE changes STRAIGHT_JOIN chains ON chains.${ID} = changes.chain
  SET changes.part = IFNULL(chains.part, ${lastPart})
  WHERE ${isOfSteps(steps)}`;
