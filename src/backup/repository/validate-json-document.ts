/**
 * Parses and validates the bucket's JSON documents: backup manifests and segment indexes. Others may write to
 * the bucket, so every field is checked.
 */
import { Permanent } from '../../errors.ts';
import { isRecord } from '../../util/is-record.ts';

interface Document {
  readonly format: 1;
  readonly name: string;
}

export type Check = (value: unknown) => boolean;
export type Checks<T> = Readonly<Record<keyof T, Check>>;

const FORMAT = 1;

/**
 * Returns a parser for documents with these fields. The parser takes the name under which the document was
 * found, and throws Permanent. `kind` and `of` name the document in messages, as in "the manifest of backup
 * X".
 */
export const parserOf =
  <T extends Document>(kind: string, of: string, checks: Omit<Checks<T>, keyof Document>) =>
  (name: string, text: string): T => {
    const found = jsonOf(text);
    const refuse = (why: string): never => {
      throw new Permanent(`the ${kind} of ${of} ${name} ${why}`);
    };
    if (!isRecord(found)) return refuse('is damaged: it is not a JSON object');
    if (typeof found.format === 'number' && found.format > FORMAT) {
      return refuse(
        `has format ${found.format}, which a newer mysql-operator has written: upgrade the operator`,
      );
    }
    const all = { format: (value: unknown) => value === FORMAT, name: isNonEmptyText, ...checks };
    const [wrong] = Object.entries<Check>(all).filter(([field, isRight]) => !isRight(found[field]));
    if (wrong) return refuse(`is damaged: its field "${wrong[0]}" is missing or not valid`);
    const document = found as unknown as T;
    return document.name === name ? document : refuse(`belongs to another ${of}, ${document.name}`);
  };

export const isText: Check = (value) => typeof value === 'string';
export const isNonEmptyText: Check = (value) => typeof value === 'string' && value !== '';
export const isLength: Check = (value) => Number.isSafeInteger(value) && Number(value) >= 0;
export const isTime: Check = (value) => typeof value === 'string' && !Number.isNaN(Date.parse(value));
export const matches =
  (pattern: RegExp): Check =>
  (value) =>
    typeof value === 'string' && pattern.test(value);
export const isHash = matches(/^[0-9a-f]{64}$/);
export const isVersion = matches(/^\d+\.\d+\.\d+/);
/** Validates the `encryption` field, which is absent if the data is not encrypted. */
export const isEncryption: Check = (value) =>
  value === undefined || (isRecord(value) && isNonEmptyText(value.key));

function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
