/** `npm run plugin`: builds `kubectl mysql` as a single file that needs only Node. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import project from '../../../package.json' with { type: 'json' };
import { runScriptCli } from '../script-cli-runner.ts';
import { PROGRAM, pluginPackage } from './bundle-kubectl-plugin.ts';

const HELP = `npm run plugin

Writes dist/plugin/kubectl-mysql. Copy it to a folder on your PATH, and kubectl mysql works.`;

async function main(): Promise<void> {
  const root = fileURLToPath(new URL('../../..', import.meta.url));
  const folder = join(root, 'dist/plugin');
  const { program, manifest } = await pluginPackage(root, project.version);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), manifest);
  writeFileSync(join(folder, PROGRAM), program, { mode: 0o755 });
  console.log(`dist/plugin/${PROGRAM}  ${Math.round(program.length / 1_000)} kB`);
}

await runScriptCli({ help: HELP, options: {}, main });
