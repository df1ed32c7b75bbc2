/** Downloads the base image with skopeo, and the Node binary from npm. */
import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { Misused } from '../script-cli-runner.ts';
import type { Architecture, Platform } from './build-multi-arch-image.ts';
import { NODE_VERSION } from './node-version.ts';

/**
 * Downloads the base image and Node for one architecture into `work`. `base` is an image name in skopeo's
 * syntax. Throws Misused if a tool is missing or fails.
 */
export async function fetchBaseImageAndNode(
  base: string,
  architecture: Architecture,
  work: string,
): Promise<Platform> {
  const folder = join(work, architecture);
  mkdirSync(folder, { recursive: true });
  console.error(`… fetching ${base} and Node for ${architecture}`);
  const layout = join(folder, 'base');
  await run('skopeo', [
    '--override-os=linux',
    `--override-arch=${architecture}`,
    'copy',
    '--quiet',
    '--',
    base,
    `oci:${layout}:base`,
  ]);
  const node = `node-linux-${architecture === 'amd64' ? 'x64' : architecture}@${NODE_VERSION}`;
  const packed = await run('npm', ['pack', '--silent', `--pack-destination=${folder}`, node]);
  await run('tar', ['-xzf', join(folder, packed.trim()), '-C', folder, 'package/bin/node']);
  return { base: layout, node: readFileSync(join(folder, 'package/bin/node')) };
}

async function run(program: string, args: readonly string[]): Promise<string> {
  try {
    return (await promisify(execFile)(program, args)).stdout;
  } catch (cause) {
    const { code, stderr } = cause as { code: unknown; stderr: string };
    if (code === 'ENOENT')
      throw new Misused(`${program} is not on the PATH: it fetches a part of the image`, { cause });
    const wayOut = program === 'skopeo' ? '. --base names another source of the base image' : '';
    throw new Misused(`${program} ${args.join(' ')} has failed: ${stderr.trim()}${wayOut}`, { cause });
  }
}
