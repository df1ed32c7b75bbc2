/** The exact version of Node in a released image. The workflows test with the same one. */
import { readFileSync } from 'node:fs';

export const NODE_VERSION: string = readFileSync(
  new URL('../../../.node-version', import.meta.url),
  'utf8',
).trim();
