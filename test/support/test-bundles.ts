/**
 * Bundles the programs that tests start as processes. They start hundreds of times in a run, and a bundle
 * loads in a third of the time of its sources.
 */
import { readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build, type Plugin } from 'esbuild';
import project from '../../package.json' with { type: 'json' };
import { bundle, PROGRAM_OPTIONS } from '../../src/tools/build/bundle.ts';
import { pluginPackage } from '../../src/tools/build/bundle-kubectl-plugin.ts';
import { ROOT } from './run-files.ts';

/** Makes each module of a bundle find its files, such as the CRDs, where its source would. */
const keepLocations: Plugin = {
  name: 'keep-locations',
  setup({ onLoad }) {
    onLoad({ filter: /\.ts$/ }, async ({ path }) => {
      const meta = { dirname: dirname(path), filename: path, url: pathToFileURL(path).href };
      const source = await readFile(path, 'utf8');
      return { loader: 'ts', contents: source.replaceAll('import.meta', `(${JSON.stringify(meta)})`) };
    });
  },
};

/** Writes the kubectl plugin to `folder` as it is released, and makes the tests use it. */
export async function usePluginBundle(folder: string): Promise<void> {
  const path = join(folder, 'plugin.cjs');
  await writeFile(path, (await pluginPackage(ROOT, project.version)).program);
  process.env.TEST_PLUGIN = path;
}

/** Writes the image's programs and `npm start` to `folder`, and makes the tests use them. */
export async function useProgramBundles(folder: string): Promise<void> {
  await bundle(ROOT, folder);
  await build({
    ...PROGRAM_OPTIONS,
    entryPoints: [join(ROOT, 'src/dev/local/main.ts')],
    outfile: join(folder, 'start.cjs'),
    minify: false,
    plugins: [...PROGRAM_OPTIONS.plugins, keepLocations],
  });
  process.env.TEST_BUNDLES = folder;
}
