/** Formats the plan and the result of an undo. Every line is safe for a terminal. */
import {
  CONFLICTS,
  type KeptAside,
  type TableCounts,
  type UndoPlan,
  type UndoResult,
} from '../../api/undo.ts';
import { printable } from '../client/printable.ts';
import { formatBytes } from '../client/progress.ts';
import { table } from '../client/terminal-format.ts';

const reasonsOf = ({ conflicts }: TableCounts): [string, number][] =>
  Object.entries(conflicts).filter(([, rows]) => rows > 0);

export const countConflicts = ({ tables }: UndoResult): number =>
  tables.flatMap(reasonsOf).reduce((sum, [, rows]) => sum + rows, 0);

export function formatPlan(plan: UndoPlan): string[] {
  const { committed, hasWork, split, oldRows } = plan;
  return paragraphs([
    ...countsOf(plan, ['PUT BACK', 'REMOVE', 'CHANGE', 'CONFLICTS']),
    listed('The undo creates again:', plan.objects),
    ...asideOf(plan, hasWork ? 'It keeps these aside, with all that was written to them:' : 'Kept aside:'),
    listed('It does not run these statements, and leaves them to you:', plan.statements),
    [
      ...plan.notes,
      ...(oldRows
        ? [
            `The old rows come from ${oldRows.from === 'log' ? 'the binary log' : 'a restore'}, because ${oldRows.why}.`,
          ]
        : []),
      ...(committed && hasWork ? [`An earlier run has applied a part of this undo, as ${committed}.`] : []),
      ...(split
        ? [
            `The rows take about ${formatBytes(split.bytes)}, and the group accepts ${formatBytes(split.limit)} in one transaction. They can only be committed in parts, and clients then see a partly undone state.`,
          ]
        : []),
    ],
  ]);
}

export const formatResult = (result: UndoResult): string[] =>
  paragraphs([
    ...countsOf(result, ['PUT BACK', 'REMOVED', 'CHANGED', 'SKIPPED']),
    listed('Created again:', result.objects),
    ...asideOf(result, 'Kept aside, until you drop them:'),
    listed('These statements are left for you to run:', result.statements),
    result.notes,
  ]);

function describeKept({ kind, database, name, keptAs, lastWrite }: KeptAside): string {
  const place = keptAs === name ? 'under its name' : `as ${database}.${keptAs}`;
  const writes = lastWrite ? `last written at ${lastWrite}` : 'not written since the mistake';
  return `the ${kind} ${database}.${name} ${place}${kind === 'table' ? `, ${writes}` : ''}`;
}

const asideOf = ({ keptAside = [] }: UndoResult, heading: string): string[][] => [
  listed(heading, keptAside.map(describeKept)),
  keptAside.some(({ kind }) => kind === 'table')
    ? [
        'Such a table keeps all its rows. From the start of the undo, it has no foreign keys to the live tables, its other constraints have new names, and its checks are not enforced. At the end, it loses its triggers.',
      ]
    : [],
];

/** Returns the table of counts, and the meanings of the reasons in its last column. */
function countsOf({ tables }: UndoResult, headings: readonly string[]): string[][] {
  if (tables.length === 0) return [];
  const rows = tables.map((one) => [
    // Escape the name first, because that changes its width.
    printable(`${one.database}.${one.table}`),
    ...[one.putBack, one.remove, one.change].map(String),
    reasonsOf(one)
      .map(([reason, count]) => `${count} ${reason}`)
      .join(', ') || '0',
  ]);
  const reasons = new Set(tables.flatMap(reasonsOf).map(([reason]) => reason));
  const meanings = Object.entries(CONFLICTS).filter(([reason]) => reasons.has(reason));
  return [
    table([['TABLE', ...headings], ...rows]).split('\n'),
    listed(
      'The reasons why a row cannot be reverted:',
      meanings.map(([reason, meaning]) => `${reason}: ${meaning}`),
    ),
  ];
}

const listed = (heading: string, items: readonly string[]): string[] =>
  items.length > 0 ? [heading, ...items.map((item) => `  ${item}`)] : [];

/** Ends each paragraph that has lines with an empty one. */
const paragraphs = (all: readonly (readonly string[])[]): string[] =>
  all.flatMap((lines) => (lines.length > 0 ? [...lines.map(printable), ''] : []));
