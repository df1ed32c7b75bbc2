import { join, resolve } from 'node:path';

/** Where the scripts of test/env put what they fetch. */
export const TEST_TOOLS: string = resolve(
  process.env.TEST_TOOLS ?? join(import.meta.dirname, '../../.cache/env'),
);
