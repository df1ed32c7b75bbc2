/** Applies InnoDB's rules for the table that a foreign key refers to. */

import type { TableName } from '../parse/dropped-tables.ts';
import { columnKey } from './name-keys.ts';

export interface ColumnType {
  /** The type as the server prints it, such as `int unsigned`. */
  readonly type: string;
  /** The collation. It is `NULL` for a type that has none. */
  readonly collation: string;
}

export interface ForeignKey {
  readonly name: string;
  readonly child: TableName;
  readonly parent: TableName;
  /** False if the parent has been dropped. */
  readonly hasParent: boolean;
  /** The types of the child's columns, each with the name of the parent's column that it refers to. */
  readonly columns: readonly (ColumnType & { readonly referenced: string })[];
}

export interface TableShape {
  readonly columns: readonly (ColumnType & { readonly name: string; readonly isVirtual: boolean })[];
  /** The indexes, in the server's order. A part that is a prefix or an expression has an empty name. */
  readonly indexes: readonly { readonly isKey: boolean; readonly parts: readonly string[] }[];
}

/** Returns why the key cannot refer to a table of this shape, or undefined if it can. */
export function mismatchOf(key: ForeignKey, { columns, indexes }: TableShape): string | undefined {
  for (const own of key.columns) {
    const { referenced } = own;
    const column = columns.find(({ name }) => columnKey(name) === columnKey(referenced));
    if (!column) return `it lacks the column ${referenced}`;
    if (column.isVirtual) return `its column ${referenced} is virtual`;
    if (storageOf(column) !== storageOf(own))
      return `its column ${referenced} is ${described(column)}, and the key's is ${described(own)}`;
  }
  const wanted = key.columns.map(({ referenced }) => referenced);
  // InnoDB appends the primary key's columns to every other index, and a foreign key can use them. Without
  // a primary key, it takes the first unique index on whole NOT NULL columns.
  const appended = indexes.find(({ isKey }) => isKey)?.parts ?? [];
  const isIndexed = indexes.some(({ parts }) => {
    const whole = [...parts, ...appended.filter((part) => !parts.includes(part))];
    return wanted.every((name, at) => columnKey(whole[at] ?? '') === columnKey(name));
  });
  return isIndexed ? undefined : `it has no index that begins with (${wanted.join(', ')})`;
}

const described = ({ type, collation }: ColumnType): string =>
  collation === 'NULL' ? type : `${type} COLLATE ${collation}`;

const INTEGER_BYTES: Readonly<Record<string, number>> = {
  tinyint: 1,
  smallint: 2,
  mediumint: 3,
  int: 4,
  bigint: 8,
};

/**
 * Returns how InnoDB stores a type. Two columns are compatible if that is equal: text needs the same
 * collation, an integer the same size and sign, and all types that are stored as bytes match each other.
 */
function storageOf({ type, collation }: ColumnType): string {
  const name = /^\w+/.exec(type)?.[0] ?? '';
  if (name === 'enum' || name === 'set') return `${memberBytes(name, type)} unsigned`;
  if (collation !== 'NULL') return collation;
  if (name === 'year') return '1 unsigned';
  if (name === 'date') return '3 signed';
  if (name === 'float' || name === 'double') return name;
  const bytes = INTEGER_BYTES[name];
  return bytes ? `${bytes} ${type.includes('unsigned') ? 'unsigned' : 'signed'}` : 'bytes';
}

/** Returns the size of the integer in which an ENUM or a SET is stored. */
function memberBytes(name: 'enum' | 'set', type: string): number {
  const members = type.match(/'(?:[^']|'')*'/g)?.length ?? 0;
  const bytes = Math.ceil((name === 'set' ? members : Math.log2(members + 1)) / 8);
  return bytes > 4 ? 8 : bytes;
}
