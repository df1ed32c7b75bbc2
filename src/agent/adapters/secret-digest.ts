/** Hashes the files of a mounted Secret. */

import { hash } from 'node:crypto';

/**
 * Returns a digest of file contents, so that a change of a Secret can be detected without storing it. Pass
 * undefined for a missing file.
 */
export const digestOf = (texts: readonly (string | undefined)[]): string =>
  hash('sha256', JSON.stringify(texts));
