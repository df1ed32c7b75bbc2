/**
 * Reads what a table map says about its columns under `binlog_row_metadata=FULL`. Source: MySQL's
 * `Table_map_event::Optional_metadata_fields` in libs/mysql/binlog/event/rows_event.cpp.
 */
import { Cursor, type LoggedColumn, type TableMap } from '../../mysql/binlog/row-images.ts';

/** The type codes of a table map. CHAR, ENUM and SET share one, and differ in their metadata. */
export const TYPE = {
  ...{ tiny: 1, short: 2, long: 3, float: 4, double: 5, bigint: 8, medium: 9, date: 10, year: 13 },
  ...{ varchar: 15, bit: 16, timestamp: 17, datetime: 18, time: 19, vector: 242, json: 245 },
  ...{ decimal: 246, enum: 247, set: 248, blob: 252, char: 254, geometry: 255 },
} as const;

export interface DescribedColumn extends LoggedColumn {
  readonly name: string;
  readonly isUnsigned: boolean;
  readonly collation: number | undefined;
  /** The members of an ENUM or SET, in the column's character set. */
  readonly labels: readonly Buffer[];
}

export interface DescribedTable {
  readonly columns: readonly DescribedColumn[];
  /** The indexes in `columns` of the primary key's columns. */
  readonly key: readonly number[];
}

const FIELD = {
  ...{ signedness: 1, usualCollation: 2, collations: 3, names: 4, setLabels: 5, enumLabels: 6 },
  ...{ key: 8, keyWithPrefixes: 9, usualLabelCollation: 10, labelCollations: 11 },
} as const;

const NUMERIC: readonly number[] = [
  ...[TYPE.tiny, TYPE.short, TYPE.medium, TYPE.long, TYPE.bigint],
  ...[TYPE.float, TYPE.double, TYPE.decimal, TYPE.year],
];
const WITH_COLLATION: readonly number[] = [TYPE.char, TYPE.varchar, TYPE.blob, TYPE.vector];

function actualType({ type, metadata: [first] }: LoggedColumn): number {
  return type === TYPE.char && (first === TYPE.enum || first === TYPE.set) ? first : type;
}

function listIn<Item>(bytes: Buffer | undefined, read: (cursor: Cursor) => Item): Item[] {
  const cursor = new Cursor(bytes ?? Buffer.alloc(0), 0);
  const items: Item[] = [];
  while (cursor.at < cursor.event.length) items.push(read(cursor));
  return items;
}

const integer = (cursor: Cursor): number => cursor.integer();
const text = (cursor: Cursor): Buffer => cursor.take(cursor.integer());

function labels(cursor: Cursor): Buffer[] {
  const found: Buffer[] = [];
  for (let left = cursor.integer(); left > 0; left -= 1) found.push(text(cursor));
  return found;
}

/**
 * Returns a function that gives the collation ID of the nth column that has one. A table map either lists all
 * IDs (`each`), or has a default followed by pairs of column index and ID for the exceptions (`usual`).
 */
function collationsIn(
  usual: Buffer | undefined,
  each: Buffer | undefined,
): (at: number) => number | undefined {
  const [common, ...pairs] = listIn(usual, integer);
  const listed = new Map(listIn(each, integer).entries());
  for (let at = 0; at < pairs.length; at += 2) listed.set(Number(pairs[at]), Number(pairs[at + 1]));
  return (at) => listed.get(at) ?? common;
}

/** Returns a table's columns and primary key. Throws if the table map lacks the names of the columns. */
export function describeTable({ columns, optional }: TableMap): DescribedTable {
  const fields = new Map(listIn(optional, (cursor) => [cursor.take(1).readUInt8(), text(cursor)] as const));
  const names = listIn(fields.get(FIELD.names), text);
  if (names.length !== columns.length)
    throw new Error(
      'it was logged without the names of its columns, which needs binlog_row_metadata=FULL. To leave out all of the log from before that setting, create the source again with a later spec.startAt',
    );
  const signs = fields.get(FIELD.signedness);
  const ofText = collationsIn(fields.get(FIELD.usualCollation), fields.get(FIELD.collations));
  const ofLabels = collationsIn(fields.get(FIELD.usualLabelCollation), fields.get(FIELD.labelCollations));
  const labelsByType: Readonly<Record<number, Buffer[][]>> = {
    [TYPE.enum]: listIn(fields.get(FIELD.enumLabels), labels),
    [TYPE.set]: listIn(fields.get(FIELD.setLabels), labels),
  };
  // Each metadata field has entries only for the columns of the types that it applies to, so keep a separate
  // index for numeric, text, and ENUM or SET columns.
  const seen = { numbers: 0, texts: 0, labelled: 0 };
  const isUnsigned = (at: number): boolean => ((signs?.[at >> 3] ?? 0) & (0x80 >> (at & 7))) > 0;
  const collationOf = (type: number): number | undefined => {
    if (type in labelsByType) return ofLabels(seen.labelled++);
    return WITH_COLLATION.includes(type) ? ofText(seen.texts++) : undefined;
  };
  return {
    columns: columns.map((column, at) => {
      const type = actualType(column);
      return {
        type,
        metadata: column.metadata,
        name: String(names[at]),
        isUnsigned: NUMERIC.includes(type) && isUnsigned(seen.numbers++),
        collation: collationOf(type),
        labels: labelsByType[type]?.shift() ?? [],
      };
    }),
    key: [
      ...listIn(fields.get(FIELD.key), integer),
      ...listIn(fields.get(FIELD.keyWithPrefixes), integer).filter((_, at) => at % 2 === 0),
    ],
  };
}
