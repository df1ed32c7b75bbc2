/** Turns the rows of one table into the fields `before`, `after` and `key` of an event. */
import type { RowImage, TableMap } from '../../mysql/binlog/row-images.ts';
import { type Encoder, encoderOf } from './column-encoders.ts';
import { describeTable, TYPE } from './table-metadata.ts';
import type { Charsets, Json } from './text.ts';

/** A row's values as JSON text, by column. One is undefined if it is hidden, or if the log lacks it. */
export type Values = readonly (string | undefined)[];

export interface LayoutColumn {
  readonly name: string;
  /**
   * Returns the column's encoder, and throws for an unknown type. It is called only for columns that are sent
   * or in the key, so that a user can exclude a column that cannot be decoded.
   */
  readonly encoder: () => Encoder;
  /** True if two values with different bytes can be equal, as `a` and `A` are in most collations. */
  readonly isCollated: boolean;
  readonly isJson: boolean;
}

export interface Layout {
  readonly columns: readonly LayoutColumn[];
  /** The indexes in `columns` of the primary key's columns. */
  readonly key: readonly number[];
}

interface SentColumn {
  readonly place: number;
  /** The column's name as a JSON key, with its colon. */
  readonly label: string;
}

/** Returns the columns and encoders for the rows of a table map. Throws if it lacks the columns' names. */
export function layoutInLog(map: TableMap, charsets: Charsets): Layout {
  const { columns, key } = describeTable(map);
  return {
    key,
    columns: columns.map((column) => ({
      name: column.name,
      encoder: () => encoderOf(column, charsets),
      isCollated:
        column.type !== TYPE.enum && (charsets.names.get(column.collation ?? 0) ?? 'binary') !== 'binary',
      isJson: column.type === TYPE.json,
    })),
  };
}

export class RowEncoder {
  /** The names of all columns, also of those that are not sent. */
  readonly names: readonly string[];
  /** The indexes of the JSON columns that are sent. */
  readonly jsonPlaces: readonly number[];
  /**
   * True if the events have a `key`, which requires a primary key with no hidden column. With only a part of
   * the key, the sink would mistake different rows for the same one.
   */
  readonly sendsKey: boolean;
  readonly hasCollatedKey: boolean;
  /** The encoders of the columns that are sent or are part of the key. */
  readonly #encoders: readonly (Encoder | undefined)[];
  readonly #sent: readonly SentColumn[];
  readonly #key: readonly SentColumn[];

  /** Throws if a column that is needed cannot be decoded. */
  constructor({ columns, key }: Layout, isExcluded: (column: string) => boolean) {
    const all = columns.map(({ name }, place) => ({ place, label: `${JSON.stringify(name)}:` }));
    const isSent = columns.map((column) => !isExcluded(column.name));
    this.names = columns.map(({ name }) => name);
    this.#encoders = columns.map((one, at) => (isSent[at] || key.includes(at) ? one.encoder() : undefined));
    this.#sent = all.filter(({ place }) => isSent[place]);
    this.#key = key.flatMap((place) => all[place] ?? []);
    this.sendsKey = key.length > 0 && key.every((place) => isSent[place]);
    this.hasCollatedKey = key.some((place) => columns[place]?.isCollated);
    this.jsonPlaces = this.#sent.flatMap(({ place }) => (columns[place]?.isJson ? place : []));
  }

  needs(place: number): boolean {
    return this.#encoders[place] !== undefined;
  }

  /**
   * Returns a row image's values as JSON text. The result is a promise only if MySQL has to convert text from
   * another character set.
   */
  decode(image: RowImage): Values | Promise<Values> {
    let isPending = false;
    const values = this.#encoders.map((encode, place): Json | undefined => {
      const value = image[place];
      if (!encode || value === undefined) return undefined;
      const json = value === null ? 'null' : encode(value);
      // Avoid an unhandled rejection: if a later column throws, nothing awaits this conversion.
      if (typeof json !== 'string') void json.catch(() => undefined);
      isPending ||= typeof json !== 'string';
      return json;
    });
    return isPending ? Promise.all(values) : (values as Values);
  }

  /** True if the row has all columns that are sent. */
  isWhole(values: Values): boolean {
    return this.#sent.every(({ place }) => values[place] !== undefined);
  }

  /**
   * Returns a row's primary key as a JSON object, including hidden columns, or undefined if the table has
   * none. Columns that `values` lacks come from `before`, because a minimal after image omits an unchanged
   * key.
   */
  keyOf(values: Values, before?: Values): string | undefined {
    let fields = '';
    for (const { place, label } of this.#key) {
      const value = values[place] ?? before?.[place];
      if (value !== undefined) fields += `${fields && ','}${label}${value}`;
    }
    return this.#key.length > 0 ? `{${fields}}` : undefined;
  }

  /**
   * Returns an event's fields `before`, `after`, `key` and, if columns are missing, `partial`, as JSON text
   * without braces. `key` is `DecodedRow.key`.
   */
  fieldsOf(before: Values | undefined, after: Values | undefined, key: string | undefined): string {
    const isPartial = (before && !this.isWhole(before)) || (after && !this.isWhole(after));
    return `"before":${this.#objectOf(before)},"after":${this.#objectOf(after)},"key":${this.sendsKey ? key : null}${isPartial ? ',"partial":true' : ''}`;
  }

  #objectOf(values: Values | undefined): string {
    if (!values) return 'null';
    let fields = '';
    for (const { place, label } of this.#sent)
      if (values[place] !== undefined) fields += `${fields && ','}${label}${values[place]}`;
    return `{${fields}}`;
  }
}

/** A change of one row, or a row that a backfill has read. */
export interface DecodedRow {
  readonly encoder: RowEncoder;
  readonly before: Values | undefined;
  readonly after: Values | undefined;
  /**
   * `key` is the row's primary key after the change, or before a delete. `formerKey` is the old key if an
   * update has changed it. Both are results of `keyOf`.
   */
  readonly key: string | undefined;
  readonly formerKey: string | undefined;
}

export function decodedRow(
  encoder: RowEncoder,
  before: Values | undefined,
  after: Values | undefined,
): DecodedRow {
  const key = encoder.keyOf(after ?? before ?? [], before);
  const old = before && after ? encoder.keyOf(before) : key;
  return { encoder, before, after, key, formerKey: old === key ? undefined : old };
}
