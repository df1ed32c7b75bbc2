/** Runs the test files that its arguments name in this process, one after the other. Each becomes a suite, so that its hooks are only its own. */
import { suite } from 'node:test';
import { pathToFileURL } from 'node:url';

for (const file of process.argv.splice(2))
  await suite(file, async () => void (await import(pathToFileURL(file).href)));
