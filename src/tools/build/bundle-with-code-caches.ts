/** Builds the application files of the image: the bundles, their code caches and the pods' scripts. */
import { type Bundled, bundle, FUNCTIONS } from './bundle.ts';
import { createV8CodeCache } from './create-v8-code-cache.ts';

/**
 * Writes the bundles and their code caches to `folder`. The caches work only with the Node binary that runs
 * the build.
 */
export async function bundleWithCodeCaches(root: string, folder: string): Promise<readonly Bundled[]> {
  const bundles = await bundle(root, folder);
  for (const name of FUNCTIONS) await createV8CodeCache(process.execPath, folder, name);
  return bundles;
}
