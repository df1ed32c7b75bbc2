/** Makes one minified CommonJS bundle for each program. The build and the benchmark use it. */
import { globSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { writeScripts } from './pack-pod-scripts.ts';

export const FUNCTIONS = ['reconcile', 'archive', 'resync'] as const;
export type FunctionName = (typeof FUNCTIONS)[number];
/** The programs in the operator's image. Each has its entry point in functions/NAME/main.ts. */
export const PROGRAMS = [
  ...FUNCTIONS,
  'backup',
  'seed',
  'doorbell',
  'agent',
  'pooler',
  'source',
  'watch',
] as const;
export type ProgramName = (typeof PROGRAMS)[number];

/**
 * The modules that are bundled separately and loaded on demand, so that a cold start neither reads nor
 * compiles them. An SDK is needed for requests to its object store, the MySQL driver once a Mysql has pods,
 * and `reflect` and `x509` for a new certificate. All programs share the bundle of the official Kubernetes
 * client's KubeConfig.
 */
const ON_DEMAND = {
  aws: './aws-sdk.ts',
  azure: './azure-sdk.ts',
  mysql2: 'mysql2',
  kubeconfig: '@kubernetes/client-node/dist/config.js',
  reflect: 'reflect-metadata',
  x509: '@peculiar/x509',
} as const;
type OnDemand = keyof typeof ON_DEMAND;
export type BundleName = ProgramName | OnDemand;

/**
 * Maps modules with data that the programs never use to the stub in substitutes/ that replaces them. Each
 * stub explains why the data is not needed.
 */
const SUBSTITUTES = {
  '^aws-ssl-profiles$': 'aws-ssl-profiles.cjs',
  '^@aws-sdk/credential-provider-node$': 'aws-default-chain.cjs',
  '^mime-db$': 'mime-db.cjs',
  '^\\./(sbcs-data-generated|dbcs-data)$': 'iconv-tables.cjs',
};

const substituteModules: Plugin = {
  name: 'lean',
  setup({ onResolve }) {
    for (const [imported, file] of Object.entries(SUBSTITUTES))
      onResolve({ filter: new RegExp(imported) }, () => ({
        path: join(import.meta.dirname, 'substitutes', file),
      }));
    onResolve({ filter: /^(undici|\.\/gen\/index\.js)$/ }, ({ importer }) =>
      importer.endsWith(ON_DEMAND.kubeconfig)
        ? { path: join(import.meta.dirname, 'substitutes/api-clients.cjs') }
        : undefined,
    );
  },
};

const externalizeOnDemand: Plugin = {
  name: 'apart',
  setup({ onResolve }) {
    for (const [name, module] of Object.entries(ON_DEMAND))
      onResolve({ filter: new RegExp(`^${module}$`) }, () => ({ path: `./${name}.cjs`, external: true }));
  },
};

const common = {
  bundle: true,
  minify: true,
  platform: 'node',
  target: 'node26',
  format: 'cjs',
  // Turn import() into require(), so that Node does not have to start its ES module loader.
  supported: { 'dynamic-import': false },
  legalComments: 'none',
  // CommonJS has no import.meta, and calls a module's folder __dirname.
  define: { 'import.meta.dirname': '__dirname' },
  logLevel: 'warning',
  metafile: true,
} as const;

/** The options of esbuild for a program, whose bundle must lie beside those of the on-demand modules. */
export const PROGRAM_OPTIONS = { ...common, plugins: [externalizeOnDemand, substituteModules] };

export interface Bundled {
  readonly name: BundleName;
  readonly file: string;
  readonly bytes: number;
  /** The source files in the bundle, relative to the project's root. */
  readonly inputs: readonly string[];
}

/**
 * Bundles every program and on-demand module into `folder`, after removing the output of an earlier build.
 * Each gets NAME.bundle.cjs, and NAME.cjs, which loads the bundle with its code cache. The pods' scripts are
 * written there too.
 */
export async function bundle(root: string, folder: string): Promise<readonly Bundled[]> {
  mkdirSync(folder, { recursive: true });
  for (const path of globSync(['*.cjs', '*.cache', 'scripts'], { cwd: folder })) {
    rmSync(join(folder, path), { recursive: true });
  }
  const of = async (name: BundleName, source: object): Promise<Bundled> => {
    const file = join(folder, `${name}.bundle.cjs`);
    const { metafile } = await build({ ...common, ...source, outfile: file, absWorkingDir: root });
    writeFileSync(join(folder, `${name}.cjs`), loader(name));
    return { name, file, bytes: statSync(file).size, inputs: Object.keys(metafile.inputs) };
  };
  const programs = PROGRAMS.map((name) =>
    of(name, { ...PROGRAM_OPTIONS, entryPoints: [join(root, `functions/${name}/main.ts`)] }),
  );
  const onDemand = (Object.keys(ON_DEMAND) as OnDemand[]).map((name) =>
    of(name, {
      ...(name === 'aws' || name === 'azure'
        ? // Prefer the SDK's ES modules, so that tree shaking removes the unused commands.
          { entryPoints: [join(root, 'src/backup/store', ON_DEMAND[name])], mainFields: ['module', 'main'] }
        : {
            stdin: {
              contents: `module.exports = require('${ON_DEMAND[name]}')`,
              resolveDir: root,
              loader: 'js',
            },
          }),
      plugins: [substituteModules],
    }),
  );
  writeScripts(root, folder);
  return Promise.all([...programs, ...onDemand]);
}

/**
 * Returns the source of NAME.cjs, which runs the bundle beside it with the V8 code cache from the build. V8
 * rejects a cache from another V8 version; the program then logs a warning and starts without it, only more
 * slowly. Under --jitless or --max-opt=0, V8 would always reject the cache, so it is not read. With
 * WRITE_CODE_CACHE=yes, the process writes the cache when it exits.
 */
export const loader = (name: BundleName): string => `'use strict';
const { readFileSync } = require('node:fs');
const { Script } = require('node:vm');
const filename = __dirname + '/${name}.bundle.cjs';
let cachedData;
try { if (!process.execArgv.includes('--jitless') && !process.execArgv.includes('--max-opt=0')) cachedData = readFileSync(filename + '.cache'); } catch {}
const source = '(function(exports,require,module,__filename,__dirname){' + readFileSync(filename, 'utf8') + '\\n})';
const script = new Script(source, { filename, cachedData });
if (script.cachedDataRejected) console.log(JSON.stringify({ level: 'warn', msg: 'the code cache is of another Node: starting without it' }));
if (process.env.WRITE_CODE_CACHE) process.once('exit', () => require('node:fs').writeFileSync(filename + '.cache', script.createCachedData()));
script.runInThisContext()(exports, require, module, filename, __dirname);
`;
