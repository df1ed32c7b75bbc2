/**
 * `npm run prepare`: builds the commands of the npm package as JavaScript, because Node runs no TypeScript
 * under node_modules.
 */
import { cpSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import project from '../../../package.json' with { type: 'json' };
import { runScriptCli } from '../script-cli-runner.ts';
import { PROGRAMS } from './bundle.ts';
import { PROGRAM, pluginPackage } from './bundle-kubectl-plugin.ts';
import { writeScripts } from './pack-pod-scripts.ts';

const HELP = `npm run prepare

Writes the commands mysql-operator and kubectl-mysql to dist/package. npm runs it for npm ci, npm pack and an install from a git URL.`;

async function main(): Promise<void> {
  const root = join(import.meta.dirname, '../../..');
  const outdir = join(root, 'dist/package');
  rmSync(outdir, { recursive: true, force: true });
  const programs = {
    'mysql-operator': 'src/dev/local/cli-launcher.ts',
    local: 'src/dev/local/main.ts',
    ...Object.fromEntries(PROGRAMS.map((name) => [name, `functions/${name}/main.ts`])),
  };
  const [plugin] = await Promise.all([
    pluginPackage(root, project.version),
    build({
      absWorkingDir: root,
      entryPoints: programs,
      outdir,
      bundle: true,
      packages: 'external',
      platform: 'node',
      target: 'node26',
      format: 'esm',
      logLevel: 'warning',
    }),
  ]);
  writeFileSync(join(outdir, `${PROGRAM}.cjs`), plugin.program, { mode: 0o755 });
  // Put the scripts and other assets beside the bundles, which read them from their own folder.
  writeScripts(root, outdir);
  cpSync(join(root, 'src/dev/local/page/index.html'), join(outdir, 'index.html'));
  cpSync(join(root, 'src/dev/local/conda.sh'), join(outdir, 'conda.sh'));
}

await runScriptCli({ help: HELP, options: {}, main });
