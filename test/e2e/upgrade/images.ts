/** Images of this build with another agent, as later releases would have. */
import { execFile } from 'node:child_process';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { localImage } from '../../../src/tools/build/image-archive.ts';
import { archiveOf } from '../../../src/tools/build/oci.ts';
import { loadCommand, ROOT, WORK, writeOverlay } from '../support/operator.ts';

export interface Variant {
  readonly image: string;
  readonly overlay: string;
}

/** Builds the image from dist/, which the run has built for its own (with --image: npm run build), and loads it. `edit` gets the agent's bundle. */
export async function withAgent(name: string, edit: (bundle: string) => string): Promise<Variant> {
  const dist = join(WORK, `dist-${name}`);
  cpSync(join(ROOT, 'dist'), dist, { recursive: true, filter: (path) => !path.endsWith('.tar') });
  const bundle = join(dist, 'agent.bundle.cjs');
  writeFileSync(bundle, edit(readFileSync(bundle, 'utf8')));
  const image = `dev.local/mysql-operator:${name}-${Date.now().toString(36)}`;
  const archive = join(WORK, `image-${name}.tar`);
  writeFileSync(archive, (await archiveOf([await localImage(process.execPath, dist)], image)).bytes);
  await promisify(execFile)('sh', ['-c', `${loadCommand()} "$1"`, 'sh', archive]);
  return { image, overlay: writeOverlay(join(WORK, `overlay-${name}`), image) };
}
