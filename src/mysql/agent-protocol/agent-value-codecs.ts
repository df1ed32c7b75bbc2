/** Defines the Codec interface and the basic codecs for values that the agent and the reconciler exchange. */

import { isRecord } from '../../util/is-record.ts';

/** Converts a value that the agent publishes to text and back. */
export interface Codec<Value> {
  write(value: Value): string;
  /** Parses a text, which is never empty. Returns undefined if the text is malformed. */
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
