import { hash } from 'node:crypto';

/** Tells whether the files of a Secret have changed, without keeping them. Undefined stands for a file that is absent. */
export const digestOf = (texts: readonly (string | undefined)[]): string =>
  hash('sha256', JSON.stringify(texts));
