/** `npm run release`: builds all files of a release into dist/release. */
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import project from '../../../package.json' with { type: 'json' };
import { runScriptCli, type Values } from '../script-cli-runner.ts';
import { type Architecture, BASE } from './build-multi-arch-image.ts';
import { fetchBaseImageAndNode } from './fetch-base-image.ts';

const HELP = `npm run release -- [options]

Writes all files of a release to dist/release, and removes what was there: the manifests with the image by its digest, the image, the
Helm chart, kubectl mysql, a list of what is inside (SBOM), and checksums. Publishes nothing. The image is for amd64 and arm64.
Needs kubectl, which renders the manifests, and skopeo, which fetches the base image.

  --image NAME    where you will push the image (registry.example.com/mysql-operator)
  --version X     the version to release (${project.version}, from package.json)
  --base IMAGE    the base image in skopeo's syntax: a mirror, a digest, or oci:FOLDER (docker://${BASE})
  --help          this text`;

const OPTIONS = {
  image: { type: 'string', default: 'registry.example.com/mysql-operator' },
  version: { type: 'string', default: project.version },
  base: { type: 'string', default: `docker://${BASE}` },
} as const;

async function main(values: Values<typeof OPTIONS>): Promise<void> {
  // The build is loaded only now, so that --help and a wrong option are answered at once.
  const { release } = await import('./build-release-files.ts');
  const root = fileURLToPath(new URL('../../..', import.meta.url));
  const output = join(root, 'dist/release');
  const work = mkdtempSync(join(tmpdir(), 'release-'));
  const platformFor = (architecture: Architecture) => fetchBaseImageAndNode(values.base, architecture, work);
  try {
    const { image } = await release({
      ...values,
      root,
      programs: join(work, 'programs'),
      platformFor,
      output,
    });
    for (const name of readdirSync(output))
      console.log(`dist/release/${name}  ${Math.ceil(statSync(join(output, name)).size / 1_000)} kB`);
    console.log(`
Push the image as it is, before anybody installs the rest:
  skopeo copy --all --preserve-digests oci-archive:dist/release/mysql-operator-image.tar docker://${image.split('@')[0]}`);
  } finally {
    rmSync(work, { recursive: true });
  }
}

await runScriptCli({ help: HELP, options: OPTIONS, main });
