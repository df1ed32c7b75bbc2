/**
 * Rewrites doubles in JSON text so that the target parses them exactly. MySQL prints a double exactly, but
 * the parser of 8.0 and 8.4 (RapidJSON without full precision) reads about one in six numbers of 16 or 17
 * digits as a neighbouring double.
 */
import { QUERY_TIMEOUT_MS, type Queryable } from '../../mysql/sql/queryable.ts';
import type { MakeRecoder } from './encode-load-data-input.ts';

export async function misreadsDoubles(server: Queryable): Promise<boolean> {
  const example = '0.9999999999999999';
  const [[read] = []] = await server.query(`SELECT CAST('${example}' AS JSON)`, QUERY_TIMEOUT_MS);
  return read !== example;
}

const LARGEST_POWER = 308;
const POWERS = Array.from({ length: LARGEST_POWER + 1 }, (_, power) => Number(`1e${power}`));
/**
 * The largest magnitudes that MySQL's JSON parser accumulates in an integer. It continues in a double beyond
 * them.
 */
const INTEGER_LIMIT = { positive: '18446744073709551615', negative: '9223372036854775808' };
/**
 * Numbers with at most this many digits parse exactly, because a double holds both the digits and their power
 * of ten.
 */
const EXACT_DIGITS = 15;
const MAX_ZEROS = 280;
/**
 * The amounts to add to a 19-digit mantissa in the search for a decimal text that MySQL's inexact JSON parser
 * reads as the wanted double. They are in units of the last digit, in which neighbouring doubles are 100 to
 * 2,200 apart.
 */
const OFFSETS = [0n, ...[100n, 300n, 800n, 2000n].flatMap((offset) => [offset, -offset])];

function scaled(value: number, power: number): number {
  if (power < -LARGEST_POWER) return scaled(scaled(value, -LARGEST_POWER), power + LARGEST_POWER);
  return power < 0 ? value / (POWERS[-power] ?? Number.NaN) : value * (POWERS[power] ?? Number.NaN);
}

/** Returns the double that MySQL's JSON parser computes for the text `<digits>e<power>`. */
function parsed(digits: string, power: number, limit: string): number {
  const fitting = digits.slice(0, limit.length) > limit ? limit.length - 1 : limit.length;
  let value = Number(digits.slice(0, fitting));
  for (const digit of digits.slice(fitting)) value = value * 10 + Number(digit);
  return scaled(value, power);
}

/**
 * Yields candidate spellings of a value as digits and a power of ten: first its own digits with growing
 * precision, then slightly different ones.
 */
function* spellings(value: number): Generator<readonly [string, number]> {
  const spelled = (decimals?: number): [string, number] => {
    const [mantissa = '', exponent] = value.toExponential(decimals).split('e');
    const digits = mantissa.replace('.', '');
    return [digits, Number(exponent) - digits.length + 1];
  };
  yield spelled();
  for (let decimals = 16; decimals < 20; decimals += 1) yield spelled(decimals);
  const [digits, power] = spelled(18);
  for (let zeros = 0; zeros < MAX_ZEROS; zeros += 1)
    for (const offset of OFFSETS) yield [`${BigInt(digits) + offset}${'0'.repeat(zeros)}`, power - zeros];
}

/**
 * Returns a spelling of the unsigned `number` that MySQL's JSON parser reads as the same double. If there is
 * none, the number is unchanged and the verification reports its column as inexact.
 */
export function exactDoubleSpelling(number: string, isNegative: boolean): string {
  if (!number.includes('e') && (number.length <= EXACT_DIGITS + 1 || !number.includes('.'))) return number;
  const value = Number(number);
  if (value === 0) return number;
  const limit = isNegative ? INTEGER_LIMIT.negative : INTEGER_LIMIT.positive;
  for (const [digits, power] of spellings(value))
    if (parsed(digits, power, limit) === value) return `${digits}e${power}`;
  return number;
}

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const MINUS = 0x2d;
const isDigit = (byte: number): boolean => byte >= 0x30 && byte <= 0x39;
const IN_NUMBER = Buffer.from('.e+-');

export const exactDoubles: MakeRecoder = (put) => {
  let place: 'outside' | 'string' | 'escape' = 'outside';
  let number = '';
  let isNegative = false;
  const endNumber = (): void => {
    if (number === '') return;
    const text = exactDoubleSpelling(number, isNegative);
    for (let at = 0; at < text.length; at += 1) put(text.charCodeAt(at));
    number = '';
  };
  return {
    push(byte) {
      if (place === 'escape') place = 'string';
      else if (place === 'string') place = byte === BACKSLASH ? 'escape' : byte === QUOTE ? 'outside' : place;
      else if (isDigit(byte) || (number !== '' && IN_NUMBER.includes(byte))) {
        number += String.fromCharCode(byte);
        return;
      } else {
        endNumber();
        isNegative = byte === MINUS;
        if (byte === QUOTE) place = 'string';
      }
      put(byte);
    },
    endValue() {
      endNumber();
      isNegative = false;
    },
  };
};
