/**
 * Decodes the numbers and times of row events. Sources: MySQL's strings/decimal.cc (`decimal2bin`), and
 * mysys/my_time.cc (`my_datetime_packed_to_binary` and its neighbours).
 */

const padded = (value: number | bigint, digits: number): string => String(value).padStart(digits, '0');

/** Returns the JSON number of a double. `JSON.stringify` would drop the sign of a negative zero. */
export function doubleText(value: number): string {
  if (!Number.isFinite(value)) throw new Error('a number is not finite');
  return Object.is(value, -0) ? '-0.0' : String(value);
}

const FLOAT_DIGITS = 9;

/** Returns the shortest JSON number that rounds to this 32-bit float. */
export function floatText(value: number): string {
  for (let digits = 1; digits < FLOAT_DIGITS && value !== 0; digits += 1) {
    const short = Number(value.toPrecision(digits));
    if (Math.fround(short) === value) return doubleText(short);
  }
  return doubleText(value && Number(value.toPrecision(FLOAT_DIGITS)));
}

const GROUP_DIGITS = 9;

/** Returns a DECIMAL, which is stored in groups of nine digits, with a shorter group at either end. */
export function decimalText(bytes: Buffer, precision: number, scale: number): string {
  const isNegative = bytes.readUInt8(0) < 0x80;
  const plain = Buffer.from(bytes.map((byte, at) => byte ^ (isNegative ? 0xff : 0) ^ (at === 0 ? 0x80 : 0)));
  let at = 0;
  const group = (digits: number): string => {
    const size = Math.ceil(digits / 2) - Number(digits === GROUP_DIGITS);
    at += size;
    return digits > 0 ? padded(plain.readUIntBE(at - size, size), digits) : '';
  };
  const wholeGroups = (digits: number): string =>
    Array.from({ length: Math.floor(digits / GROUP_DIGITS) }, () => group(GROUP_DIGITS)).join('');
  const integer = group((precision - scale) % GROUP_DIGITS) + wholeGroups(precision - scale);
  const fraction = wholeGroups(scale) + group(scale % GROUP_DIGITS);
  return `${isNegative ? '-' : ''}${integer.replace(/^0+/, '') || '0'}${fraction && `.${fraction}`}`;
}

const dayText = (year: number, month: number, day: number): string =>
  `${padded(year, 4)}-${padded(month, 2)}-${padded(day, 2)}`;

/** Formats hours, minutes and seconds that are packed into one number, six bits for each of the last two. */
const clockText = (packed: number): string =>
  `${padded(packed >> 12, 2)}:${padded((packed >> 6) & 63, 2)}:${padded(packed & 63, 2)}`;

const fractionText = (microseconds: number, digits: number): string =>
  digits > 0 ? `.${padded(microseconds, 6).slice(0, digits)}` : '';

/** Returns the microseconds that follow the whole seconds, two digits in each byte. */
function microsecondsIn(bytes: Buffer, at: number): number {
  const size = bytes.length - at;
  return size > 0 ? bytes.readUIntBE(at, size) * 100 ** (3 - size) : 0;
}

export function dateText(bytes: Buffer): string {
  const packed = bytes.readUIntLE(0, 3);
  return dayText(packed >> 9, (packed >> 5) & 15, packed & 31);
}

/** Returns the date and the time of day that are packed into one number. */
function dayAndClock(packed: number): [day: string, clock: string] {
  const days = Math.floor(packed / 2 ** 17);
  const months = days >> 5;
  return [dayText(Math.floor(months / 13), months % 13, days & 31), clockText(packed % 2 ** 17)];
}

export const datetimeText = (bytes: Buffer, digits: number): string =>
  dayAndClock(bytes.readUIntBE(0, 5) - 2 ** 39).join('T') + fractionText(microsecondsIn(bytes, 5), digits);

export function timestampText(bytes: Buffer, digits: number): string {
  const seconds = bytes.readUInt32BE(0);
  const whole = seconds === 0 ? '0000-00-00T00:00:00' : new Date(seconds * 1_000).toISOString().slice(0, 19);
  return `${whole}${fractionText(microsecondsIn(bytes, 4), digits)}Z`;
}

/**
 * Returns a TIME as text. Its seconds and fraction are stored as one number plus an offset, so the sign must
 * be removed from the whole number before it is split.
 */
export function timeText(bytes: Buffer, digits: number): string {
  const unit = 256 ** (bytes.length - 3);
  const signed = bytes.readUIntBE(0, bytes.length) - 2 ** 23 * unit;
  const size = Math.abs(signed);
  const microseconds = (size % unit) * 100 ** (6 - bytes.length);
  return `${signed < 0 ? '-' : ''}${clockText(Math.floor(size / unit))}${fractionText(microseconds, digits)}`;
}

/** Returns a date or time inside a JSON value as MySQL prints it. Such a value is a packed 64-bit number. */
export function packedTimeText(packed: bigint, kind: 'date' | 'time' | 'datetime'): string {
  const size = packed < 0n ? -packed : packed;
  const [whole, fraction] = [Number(size >> 24n), fractionText(Number(size & 0xffffffn), 6)];
  if (kind === 'time') return `${packed < 0n ? '-' : ''}${clockText(whole)}${fraction}`;
  const [day, clock] = dayAndClock(whole);
  return kind === 'date' ? day : `${day} ${clock}${fraction}`;
}
