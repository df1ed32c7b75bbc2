/** Makes one minified CommonJS bundle for each program. The build and the benchmark use it. */
import { globSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { writeScripts } from './scripts.ts';

export const FUNCTIONS = ['reconcile', 'archive', 'resync'] as const;
export type FunctionName = (typeof FUNCTIONS)[number];
/** What the image holds: the functions, the programs of the Jobs that make and fetch backups and that seed a follower, the doorbell, the member agent and the pooler. */
export const PROGRAMS = [...FUNCTIONS, 'backup', 'seed', 'doorbell', 'agent', 'pooler'] as const;
export type ProgramName = (typeof PROGRAMS)[number];

/**
 * Modules that get a file of their own and are loaded only when they are needed, so that a cold start neither reads nor compiles them. The
 * SDKs are needed for a request to their store, the MySQL driver once a cluster has pods, and the last two for a new certificate.
 * All functions share the official client's file.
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

/** Modules with data that the functions never use, and the file that replaces each one. That file says why the data is not needed. */
const SUBSTITUTES = {
  '^aws-ssl-profiles$': 'aws-ssl-profiles.cjs',
  '^@aws-sdk/credential-provider-node$': 'aws-default-chain.cjs',
  '^mime-db$': 'mime-db.cjs',
  '^\\./(sbcs-data-generated|dbcs-data)$': 'iconv-tables.cjs',
};

const lean: Plugin = {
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

const apart: Plugin = {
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
  target: 'node24',
  format: 'cjs',
  // turns import() into require(), so that Node does not have to start its loader of ECMAScript modules
  supported: { 'dynamic-import': false },
  legalComments: 'none',
  // the name that CommonJS has for the folder of a file
  define: { 'import.meta.dirname': '__dirname' },
  logLevel: 'warning',
  metafile: true,
} as const;

export interface Bundled {
  readonly name: BundleName;
  readonly file: string;
  readonly bytes: number;
  /** The files that went into it, as paths from the project's root. */
  readonly inputs: readonly string[];
}

/**
 * Writes two files into `folder` for each program and for each module on demand: NAME.bundle.cjs, and NAME.cjs, which loads the bundle with
 * its code cache. Also writes the pod's scripts there. First removes what an earlier build has written.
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
    of(name, { entryPoints: [join(root, `functions/${name}/main.ts`)], plugins: [apart, lean] }),
  );
  const onDemand = (Object.keys(ON_DEMAND) as OnDemand[]).map((name) =>
    of(name, {
      ...(name === 'aws' || name === 'azure'
        ? // as ECMAScript modules, so that the commands that we do not send are left out
          { entryPoints: [join(root, 'src/backup/store', ON_DEMAND[name])], mainFields: ['module', 'main'] }
        : {
            stdin: {
              contents: `module.exports = require('${ON_DEMAND[name]}')`,
              resolveDir: root,
              loader: 'js',
            },
          }),
      plugins: [lean],
    }),
  );
  writeScripts(root, folder);
  return Promise.all([...programs, ...onDemand]);
}

/**
 * The content of NAME.cjs, the file that is run or required. It runs the bundle beside it with the code that V8 compiled at build time. V8
 * rejects a cache that another V8 made. Then the start is as slow as without a cache, nothing else happens, and the log says so. It would always
 * reject one under --jitless. With WRITE_CODE_CACHE=yes, the process writes the cache when it ends.
 */
export const loader = (name: BundleName): string => `'use strict';
const { readFileSync } = require('node:fs');
const { Script } = require('node:vm');
const filename = __dirname + '/${name}.bundle.cjs';
let cachedData;
try { if (!process.execArgv.includes('--jitless')) cachedData = readFileSync(filename + '.cache'); } catch {}
const source = '(function(exports,require,module,__filename,__dirname){' + readFileSync(filename, 'utf8') + '\\n})';
const script = new Script(source, { filename, cachedData });
if (script.cachedDataRejected) console.log(JSON.stringify({ level: 'warn', msg: 'the code cache is of another Node: starting without it' }));
if (process.env.WRITE_CODE_CACHE) process.once('exit', () => require('node:fs').writeFileSync(filename + '.cache', script.createCachedData()));
script.runInThisContext()(exports, require, module, filename, __dirname);
`;
