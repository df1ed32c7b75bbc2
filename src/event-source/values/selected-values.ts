/**
 * Turns the results of a SELECT into the same JSON as column-encoders.ts makes of the binary log. The session
 * must have the time zone UTC and `character_set_results = binary`, so that text keeps its own bytes.
 */
import { type Column, exactFloat, isFloat } from '../../mysql/sql/catalog.ts';
import { quoteName } from '../../mysql/sql/quote.ts';
import { printedJsonText } from './binary-json.ts';
import { bitsJson, type Encoder, geometryJson, vectorJson } from './column-encoders.ts';
import { doubleText, floatText } from './numbers-and-times.ts';
import type { Layout } from './row-encoder.ts';
import { type Charsets, textEncoder } from './text.ts';

const SPATIAL = /^(geom\w+|(multi)?(point|linestring|polygon))$/;

export const selectionOf = ({ name, type }: Column): string =>
  isFloat(type) ? exactFloat(quoteName(name)) : quoteName(name);

const ascii = (value: Buffer): string => value.toString('latin1');
/** Removes the zeros with which ZEROFILL pads a number. */
const numberText = (value: Buffer): string => ascii(value).replace(/^0+(?=\d)/, '');

function encoderOf({ type, charset = 'binary' }: Column, charsets: Charsets): Encoder {
  if (/^((tiny|small|medium)?int|year)$/.test(type)) return numberText;
  if (SPATIAL.test(type)) return geometryJson;
  switch (type) {
    case 'bigint':
    case 'decimal':
      return (value) => `"${numberText(value)}"`;
    case 'float':
      return (value) => floatText(Math.fround(Number(ascii(value))));
    case 'double':
      return (value) => doubleText(Number(ascii(value)));
    case 'bit':
      return bitsJson;
    case 'date':
    case 'time':
    case 'datetime':
      return (value) => `"${ascii(value).replace(' ', 'T')}"`;
    case 'timestamp':
      return (value) => `"${ascii(value).replace(' ', 'T')}Z"`;
    case 'json':
      return (value) => JSON.stringify(printedJsonText(value));
    case 'vector':
      return vectorJson;
    default:
      return textEncoder(charset, charsets);
  }
}

/** Returns the columns and encoders for the rows of a SELECT. `key` names the primary key's columns. */
export const layoutOfSelect = (
  columns: readonly Column[],
  key: readonly string[],
  charsets: Charsets,
): Layout => ({
  key: key.map((name) => columns.findIndex((column) => column.name === name)),
  columns: columns.map((column) => ({
    name: column.name,
    encoder: () => encoderOf(column, charsets),
    isCollated: column.type !== 'enum' && (column.charset ?? 'binary') !== 'binary',
    isJson: column.type === 'json',
  })),
});
