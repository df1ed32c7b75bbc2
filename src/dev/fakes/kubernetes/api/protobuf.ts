/**
 * Decodes Kubernetes objects from protobuf, the only format that `kubectl create` sends for built-in kinds.
 * No encoder is needed, because kubectl accepts JSON responses.
 */
import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';
import { isObject, type Json, type JsonObject } from './json-helpers.ts';
import { MESSAGES } from './protobuf-messages.ts';
import { StatusError } from './status-error.ts';

export const PROTOBUF = 'application/vnd.kubernetes.protobuf';

interface Field {
  readonly name: string;
  readonly type: string;
  readonly mark: string;
}
type Value = number | Uint8Array;

const messages: ReadonlyMap<string, ReadonlyMap<number, Field>> = new Map(
  MESSAGES.trim()
    .split(/\n(?=\w)/)
    .map((line) => {
      const [message = '', fields = ''] = line.split(/:\s+/);
      return [message, new Map(fields.split(/,\s+/).map(fieldFrom))];
    }),
);

function fieldFrom(text: string): readonly [number, Field] {
  const [number, name = '', typed = 'string'] = text.split(' ');
  const [, type = '', mark = ''] = /^(\w+)(.*)$/.exec(typed) ?? [];
  return [Number(number), { name, type, mark }];
}

/**
 * Decodes a protobuf request body. For a kind or field that protobuf-messages.ts lacks, it throws
 * UnsupportedMediaType, whose message tells the user to apply YAML instead.
 */
export function fromProtobuf(bytes: Uint8Array): JsonObject {
  // Skip the four magic bytes. In the envelope that follows, field 1 is the object's type and field 2 is the
  // object.
  const outer = valuesOf(bytes.subarray(4));
  const [apiVersion = '', kind = ''] = valuesOf(outer[0]?.value).map(({ value }) => textFrom(value));
  const ofGroup = `${kind}@${apiVersion.split('/')[0]}`;
  const message = messages.has(ofGroup) ? ofGroup : kind;
  if (!messages.has(message)) throw unreadable(kind);
  return { apiVersion, kind, ...objectFrom(outer[1]?.value, message) };
}

function valuesOf(bytes: Value = new Uint8Array()): { readonly number: number; readonly value: Value }[] {
  const reader = new BinaryReader(typeof bytes === 'number' ? new Uint8Array() : bytes);
  const values = [];
  while (reader.pos < reader.len) {
    const [number, wire] = reader.tag();
    values.push({ number, value: wire === WireType.Varint ? Number(reader.int64()) : reader.bytes() });
  }
  return values;
}

function objectFrom(bytes: Value | undefined, message: string): JsonObject {
  const result: JsonObject = {};
  for (const { number, value } of valuesOf(bytes)) {
    const { name, type, mark } = messages.get(message)?.get(number) ?? { name: '', type: '', mark: '' };
    const isEmpty = typeof value === 'number' ? value === 0 : value.length === 0;
    // Skip unset fields, which kubectl encodes as zero values.
    if (isEmpty && (type === '' || mark === '?' || (type === 'string' && mark === ''))) continue;
    if (type === '') throw unreadable(`${message} with field ${number}`);
    const before = result[name];
    if (type === 'ignored') continue;
    if (name === '~') Object.assign(result, objectFrom(value, type));
    else if (mark === '[]') result[name] = [...(Array.isArray(before) ? before : []), jsonFrom(value, type)];
    else if (mark === '{}') {
      const [key, item] = valuesOf(value).map((part) => part.value);
      const entry = { [textFrom(key)]: jsonFrom(item, type) };
      result[name] = { ...(isObject(before) ? before : {}), ...entry };
    } else result[name] = jsonFrom(value, type);
  }
  return result;
}

function jsonFrom(value: Value | undefined, type: string): Json {
  switch (type) {
    case 'int':
      return Number(value);
    case 'bool':
      return value === 1;
    case 'string':
      return textFrom(value);
    case 'bytes':
      return Buffer.from(value instanceof Uint8Array ? value : []).toString('base64');
    case 'Quantity':
      return textFrom(valuesOf(value)[0]?.value);
    case 'Time':
    case 'MicroTime':
      return timeFrom(value, type === 'Time' ? 0 : 6);
    case 'IntOrString': {
      const [isText, number, text] = valuesOf(value).map((part) => part.value);
      return isText === 1 ? textFrom(text) : Number(number);
    }
    default:
      return objectFrom(value, type);
  }
}

/** Decodes a protobuf timestamp to RFC 3339 with `digits` fractional digits. Returns null if it is unset. */
function timeFrom(value: Value | undefined, digits: number): Json {
  const parts = new Map(valuesOf(value).map((part) => [part.number, Number(part.value)]));
  const seconds = parts.get(1);
  const nanos = parts.get(2) ?? 0;
  if (seconds === undefined) return null;
  const fraction = digits > 0 ? `.${`${nanos}`.padStart(9, '0').slice(0, digits)}` : '';
  return `${new Date(seconds * 1_000).toISOString().slice(0, 19)}${fraction}Z`;
}

const textFrom = (value: Value | undefined): string =>
  value instanceof Uint8Array ? Buffer.from(value).toString() : '';

const unreadable = (what: string): StatusError =>
  new StatusError(
    'UnsupportedMediaType',
    `The embedded cluster reads no ${what} in protobuf: put --dry-run=client -o yaml | kubectl apply -f - after the command`,
  );
