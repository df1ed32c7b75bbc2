import { isRecord } from '../../util/is-record.ts';

/** How one value that the agent publishes is written as text, and read back. */
export interface Codec<Value> {
  write(value: Value): string;
  /** Undefined: the text does not parse. It is never empty. */
  read(text: string): Value | undefined;
}

export const plainText: Codec<string> = { write: (value) => value, read: (text) => text };

export const oneOf = <const Word extends string>(...words: readonly Word[]): Codec<Word> => ({
  write: (word) => word,
  read: (text) => words.find((word) => word === text),
});

export const json = <Value>(
  isValid: (fields: Readonly<Record<string, unknown>>) => boolean,
): Codec<Value> => ({
  write: (value) => JSON.stringify(value),
  read(text) {
    try {
      const value: unknown = JSON.parse(text);
      return isRecord(value) && isValid(value) ? (value as Value) : undefined;
    } catch {
      return undefined;
    }
  },
});

export const wordList: Codec<readonly string[]> = {
  write: (words) => words.join(' '),
  read: (text) => (/^\w{1,40}( \w{1,40}){0,20}$/.test(text) ? text.split(' ') : undefined),
};

export const wholeNumber: Codec<number> = {
  write: String,
  read: (text) => (/^\d+$/.test(text) ? Number(text) : undefined),
};
