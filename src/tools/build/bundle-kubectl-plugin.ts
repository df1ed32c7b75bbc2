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

const NODE_MAJOR = 26;
/** Stops the plugin on an older Node. npm installs it there too, and a command could then fail halfway. */
const VERSION_CHECK = `if (Number.parseInt(process.versions.node, 10) < ${NODE_MAJOR}) {
  console.error(\`kubectl mysql needs Node ${NODE_MAJOR} or later, not \${process.versions.node}. Get it from https://nodejs.org.\`);
  process.exit(1);
}`;

export async function pluginPackage(root: string, version: string): Promise<PluginPackage> {
  const { outputFiles, metafile } = await build({
    entryPoints: [join(root, 'src/plugin/main.ts')],
    absWorkingDir: root,
    outfile: PROGRAM,
    write: false,
    bundle: true,
    minify: true,
    platform: 'node',
    target: `node${NODE_MAJOR}`,
    format: 'cjs',
    // The nearest package.json decides whether a file without an extension is CommonJS or an ES module, which
    // has no `require`. This wrapper lets the bundle run as either.
    banner: { js: `${VERSION_CHECK}\nimport('node:module').then(({ createRequire }) => ((require) => {` },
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
    engines: { node: `>=${NODE_MAJOR}` },
  };
  return {
    program: Buffer.concat(outputFiles.map(({ contents }) => contents)),
    manifest: Buffer.from(`${JSON.stringify(manifest, undefined, 2)}\n`),
    inputs: Object.keys(metafile.inputs),
  };
}
