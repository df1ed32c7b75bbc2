/**
 * Returns stand-ins for what a release downloads for one architecture: a base image with a few tiny files,
 * and a Node binary. That is the running Node for this machine's architecture, and dummy bytes for the other.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { OWN_ARCHITECTURE } from '../../src/tools/build/image-layers.ts';
import { archiveOf, file, imageOf, layerOf } from '../../src/tools/build/oci-image-archive.ts';
import type { Platform } from '../../src/tools/release/build-multi-arch-image.ts';

/** The files of each layer of the base image. */
const LAYERS = [['etc/base'], ['usr/lib/libatomic.so.1'], ['nodejs/LICENSE', 'nodejs/bin/node']];

export async function aPlatform(work: string, architecture: string, paths = LAYERS): Promise<Platform> {
  const layers = await Promise.all(
    paths.map((ofLayer) => layerOf(ofLayer.map((path) => file(path, Buffer.from(architecture))))),
  );
  const image = imageOf(architecture, layers, { Env: ['PATH=/bin', 'SSL_CERT_FILE=/etc/ca.crt'] });
  const base = join(work, `base-${architecture}`);
  mkdirSync(base, { recursive: true });
  execFileSync('tar', ['-x', '-C', base], { input: (await archiveOf([image], 'base:1')).bytes });
  return {
    base,
    node: architecture === OWN_ARCHITECTURE ? readFileSync(process.execPath) : Buffer.from(architecture),
  };
}
