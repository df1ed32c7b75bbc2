/** The error with which a source stops, rather than skip a change in silence. */
import { hash } from 'node:crypto';
import { ANNOTATION, type MysqlRef } from '../api/object-names-labels-and-ports.ts';
import type { StopReason } from '../api/source.ts';
import { abbreviateList } from '../util/abbreviate-list.ts';
import type { TableRef } from './log/renames.ts';

const MAX_NAMED = 10;

/**
 * Returns the id of a stop, with which the user allows the source to go on. It names one cause at one place
 * in the log, so an annotation that stays in a manifest allows nothing else.
 */
export const stopId = (...cause: readonly string[]): string => hash('sha256', cause.join('\0')).slice(0, 12);

/** Returns the id with which the user gives up an event that the source would go on retrying. */
export const failingId = ({ identity }: { readonly identity: string }): string => stopId('failing', identity);

export const skipCommand = ({ namespace, name }: MysqlRef, id: string): string =>
  `kubectl annotate --overwrite -n ${namespace} mysqlsource ${name} ${ANNOTATION.skip}=${id}`;

/** A row has columns that may hold the values of a hidden column, because of a rename or a copy. */
export class ColumnsExposed extends Error {
  readonly table: TableRef;

  constructor(table: TableRef, columns: readonly string[]) {
    const name = `${table.database}.${table.table}`;
    const named = abbreviateList(
      columns.slice(0, MAX_NAMED).map((column) => `${name}.${column}`),
      columns.length,
    );
    super(
      `After a rename or a copy, ${named} may hold values that were excluded under another name. Add each such column to spec.excludeColumns, or ${name} to spec.excludeTables.`,
    );
    this.table = table;
  }
}

export class Stop extends Error {
  override readonly name = 'Stop';
  readonly reason: StopReason;
  readonly id: string;
  /**
   * The sentence in the status that introduces the kubectl command for a skip, and says what that command
   * does.
   */
  readonly skipping: string;
  /** True if the sink's copy may be wrong after the skip, so that it needs a backfill. */
  readonly needsBackfill: boolean;

  constructor(reason: StopReason, id: string, message: string, skipping: string, needsBackfill = false) {
    super(message);
    this.reason = reason;
    this.id = id;
    this.skipping = skipping;
    this.needsBackfill = needsBackfill;
  }
}
