/** Makes what the image has beside Node: the bundles with their code caches, and the pod's scripts. */
import { type Bundled, bundle, FUNCTIONS } from './bundle.ts';
import { warmUp } from './warm-up.ts';

/** The code caches are for the Node that runs this, and for no other. */
export async function makePrograms(root: string, folder: string): Promise<readonly Bundled[]> {
  const bundles = await bundle(root, folder);
  for (const name of FUNCTIONS) await warmUp(process.execPath, folder, name);
  return bundles;
}
