/** The programs as they ship. */
import { bundle } from '../../../src/tools/build/bundle.ts';
import { type TemporaryFolder, temporaryFolder } from '../../support/folder.ts';
import { ROOT } from '../../support/run-files.ts';

/** Those that test/run.ts has built for the suite, or new ones for a file that runs alone. */
export async function bundles(): Promise<TemporaryFolder> {
  const { TEST_BUNDLES } = process.env;
  if (TEST_BUNDLES) return { path: TEST_BUNDLES, [Symbol.dispose]: () => undefined };
  const folder = temporaryFolder();
  await bundle(ROOT, folder.path);
  return folder;
}
