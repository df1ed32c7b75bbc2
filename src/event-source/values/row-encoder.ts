/** Turns the rows of one table into the fields `before`, `after` and `key` of an event. */
import type { RowChange, RowImage, TableMap } from '../../mysql/binlog/row-images.ts';
import { type Encoder, encoderOf } from './column-encoders.ts';
import { describeTable, TYPE } from './table-metadata.ts';
import type { Charsets, Json } from './text.ts';

interface SentColumn {
  readonly place: number;
  /** The column's name as a JSON key, with its colon. */
  readonly key: string;
  readonly encode: Encoder;
}

export class RowEncoder {
  /** The names of all columns, also of those that are not sent. */
  readonly names: readonly string[];
  /** The places of the JSON columns that are sent. */
  readonly jsonPlaces: readonly number[];
  readonly #columns: readonly SentColumn[];
  readonly #key: readonly SentColumn[];

  /** Throws if a column that is to be sent cannot be decoded. */
  constructor(map: TableMap, isExcluded: (column: string) => boolean, charsets: Charsets) {
    const { columns, key } = describeTable(map);
    this.names = columns.map(({ name }) => name);
    this.#columns = columns.flatMap((column, place) =>
      isExcluded(column.name)
        ? []
        : { place, key: `${JSON.stringify(column.name)}:`, encode: encoderOf(column, charsets) },
    );
    const sentKey = key.flatMap((place) => this.#columns.find((column) => column.place === place) ?? []);
    // A part of a key would make a function take different rows for the same one.
    this.#key = sentKey.length === key.length ? sentKey : [];
    this.jsonPlaces = this.#columns.flatMap(({ place }) => (columns[place]?.type === TYPE.json ? place : []));
  }

  /** Returns the fields as JSON text, without braces. */
  async fieldsOf({ before, after }: RowChange): Promise<string> {
    // A minimal image has the key only in `before`, unless the update changes it.
    const newest =
      after && before
        ? after.map((value, at) => (value === undefined ? before[at] : value))
        : (after ?? before);
    const isPartial = [before, after].some(
      (image) => image && this.#columns.some(({ place }) => image[place] === undefined),
    );
    return [
      `"before":${await objectOf(this.#columns, before)}`,
      `"after":${await objectOf(this.#columns, after)}`,
      `"key":${await objectOf(this.#key, this.#key.length > 0 ? newest : undefined)}`,
      ...(isPartial ? ['"partial":true'] : []),
    ].join();
  }
}

async function objectOf(columns: readonly SentColumn[], image: RowImage | undefined): Promise<string> {
  if (!image) return 'null';
  let fields = '';
  for (const { place, key, encode } of columns) {
    const value = image[place];
    if (value === undefined) continue;
    const json: Json = value === null ? 'null' : encode(value);
    fields += `${fields && ','}${key}${typeof json === 'string' ? json : await json}`;
  }
  return `{${fields}}`;
}
