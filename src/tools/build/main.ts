/**
 * `npm run build`: makes the bundles and their code caches in dist/, and checks that no bundle is too large.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runScriptCli } from '../script-cli-runner.ts';
import { MAX_BUNDLE_BYTES } from './bundle-size-limits.ts';

const HELP = `npm run build

Bundles each program in functions/ into one minified CommonJS file in dist/. Also writes the modules that they
load on demand, the pods' scripts, and the V8 code caches of the reconciler, the archiver and the resync.`;

async function main(): Promise<void> {
  // The build is loaded only now, so that --help and a wrong option are answered at once.
  const { bundleWithCodeCaches } = await import('./bundle-with-code-caches.ts');
  const root = fileURLToPath(new URL('../../..', import.meta.url));
  const dist = join(root, 'dist');
  for (const { name, file, bytes } of await bundleWithCodeCaches(root, dist)) {
    // A bundle has a code cache only if one of the build's warm-up runs loaded it.
    const cache = statSync(`${file}.cache`, { throwIfNoEntry: false })?.size;
    const kilobytes = (size: number) => `${Math.round(size / 1_000)} kB`;
    console.log(
      `${file.slice(root.length)}  ${kilobytes(bytes)}${cache ? `, code cache ${kilobytes(cache)}` : ''}`,
    );
    if (bytes > MAX_BUNDLE_BYTES[name])
      throw new Error(`${file} is larger than ${MAX_BUNDLE_BYTES[name]} bytes`);
  }
}

await runScriptCli({ help: HELP, options: {}, main });
