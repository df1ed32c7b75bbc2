/** Builds `kubectl mysql` as an npm package without dependencies: a single file that needs only Node. */
import { join } from 'node:path';
import { build } from 'esbuild';

export interface PluginPackage {
  readonly program: Buffer;
  /** The content of package.json. */
  readonly manifest: Buffer;
  /** The source files in the bundle, relative to the project's root. */
  readonly inputs: readonly string[];
}

/** The file name of the executable. kubectl finds the plugin by this name, so it has no extension. */
export const PROGRAM = 'kubectl-mysql';

export async function pluginPackage(root: string, version: string): Promise<PluginPackage> {
  const { outputFiles, metafile } = await build({
    entryPoints: [join(root, 'src/plugin/main.ts')],
    absWorkingDir: root,
    outfile: PROGRAM,
    write: false,
    bundle: true,
    minify: true,
    platform: 'node',
    target: 'node26',
    format: 'cjs',
    // The nearest package.json decides whether a file without an extension is CommonJS or an ES module, which
    // has no `require`. This wrapper lets the bundle run as either.
    banner: { js: "import('node:module').then(({ createRequire }) => ((require) => {" },
    footer: { js: '})(createRequire(process.execPath)));' },
    define: { 'process.env.PLUGIN_VERSION': JSON.stringify(version) },
    legalComments: 'none',
    logLevel: 'warning',
    metafile: true,
  });
  const manifest = {
    name: PROGRAM,
    version,
    description: 'kubectl mysql: inspect and manage the MySQL clusters of mysql-operator',
    license: 'Apache-2.0',
    // This sets the module type of the executable, which has no file extension.
    type: 'commonjs',
    bin: { [PROGRAM]: PROGRAM },
    engines: { node: '>=26' },
  };
  return {
    program: Buffer.concat(outputFiles.map(({ contents }) => contents)),
    manifest: Buffer.from(`${JSON.stringify(manifest, undefined, 2)}\n`),
    inputs: Object.keys(metafile.inputs),
  };
}
