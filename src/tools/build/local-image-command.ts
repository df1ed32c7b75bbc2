/** `npm run image`: builds dist/ and packs it as an image archive. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Misused, runScriptCli, type Values } from '../script-cli-runner.ts';
import { localImage } from './image-layers.ts';
import { archiveOf } from './oci-image-archive.ts';
import { referenceProblem } from './validate-image-reference.ts';

const HELP = `npm run image -- [options]

Makes an image for a local cluster, as an archive that docker load, podman load and ctr import take. Builds dist/ first. It has this
machine's architecture and libraries: npm run release makes the one to publish.

  --tag NAME:TAG  the image's name, including its registry (dev.local/mysql-operator:latest)
  --output FILE   the archive to write (dist/image.tar)
  --help          this text`;

const OPTIONS = {
  tag: { type: 'string', default: 'dev.local/mysql-operator:latest' },
  output: { type: 'string', default: 'dist/image.tar' },
} as const;

async function main({ tag, output }: Values<typeof OPTIONS>): Promise<void> {
  const problem = referenceProblem(tag);
  if (problem) throw new Misused(`--tag ${tag}: ${problem}`);
  // The image contains this machine's Node binary and libraries, so they must be for Linux.
  if (process.platform !== 'linux')
    throw new Misused(`npm run image needs Linux. Here, use Docker: docker build --tag ${tag} .`);
  const root = fileURLToPath(new URL('../../..', import.meta.url));
  execFileSync(process.execPath, [join(root, 'src/tools/build/main.ts')], { stdio: 'inherit' });
  const { bytes } = await archiveOf([await localImage(process.execPath, join(root, 'dist'))], tag);
  mkdirSync(dirname(output), { recursive: true });
  writeFileSync(output, bytes);
  console.log(`${output}  ${tag}  ${(bytes.length / 1e6).toFixed(1)} MB`);
  console.log(`load it with    docker load -i ${output}    or    kind load image-archive ${output}`);
}

await runScriptCli({ help: HELP, options: OPTIONS, main });
