/**
 * Defines the contents of the operator's image, and builds a variant for local clusters. The variant uses the
 * build machine's libraries, so it needs no base image from a registry.
 */
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { BUILT_SCRIPTS } from '../../mysql/load-scripts.ts';
import { file, type Image, imageOf, type Layer, layerOf } from './oci-image-archive.ts';

export const NODE_PATH = 'usr/local/bin/node';

export const PROCESS = {
  // The user is numeric, because Kubernetes can verify runAsNonRoot only by uid. Distroless images use the
  // same one.
  User: '65532:65532',
  Env: ['PATH=/usr/local/bin:/usr/bin:/bin', 'NODE_ENV=production'],
  Entrypoint: [`/${NODE_PATH}`, '/app/reconcile.cjs'],
  WorkingDir: '/app',
  ExposedPorts: { '8080/tcp': {} },
} as const;

export const OWN_ARCHITECTURE: string = process.arch === 'x64' ? 'amd64' : process.arch;

/**
 * Returns the image layer that holds the programs from `dist` in /app. Pass false for `hasCaches` if the
 * image has a different Node binary than the one that made the code caches.
 */
export function appLayer(dist: string, hasCaches = true): Promise<Layer> {
  const files = globSync(['*.cjs', ...(hasCaches ? ['*.cache'] : []), BUILT_SCRIPTS], { cwd: dist }).sort();
  return layerOf(files.map((path) => file(join('app', path), readFileSync(join(dist, path)))));
}

/**
 * Builds the image for local clusters. `node` is the path of the Node binary that made the code caches in
 * `dist`.
 */
export async function localImage(node: string, dist: string): Promise<Image> {
  return imageOf(OWN_ARCHITECTURE, await Promise.all([localSystemLayer(node), appLayer(dist)]), PROCESS);
}

/** Returns an image layer with the given Node binary, its shared libraries, /tmp and /etc/passwd. */
export function localSystemLayer(node: string): Promise<Layer> {
  const program = (path: string, from: string) => file(path, readFileSync(realpathSync(from)), 0o755);
  return layerOf([
    program(NODE_PATH, node),
    ...librariesOf(node).map(({ inImage, onHost }) => program(inImage.slice(1), onHost)),
    { path: 'tmp', mode: 0o1777, type: 'directory' },
    file(
      'etc/passwd',
      Buffer.from('root:x:0:0:root:/root:/sbin/nologin\nnonroot:x:65532:65532:nonroot:/app:/sbin/nologin\n'),
    ),
  ]);
}

/**
 * Returns the dynamic loader and the shared libraries that the binary needs, each with its path in the image
 * and on this machine. The libraries go beside libc, because the image has no ld.so.cache, and so its loader
 * searches only the default folders.
 */
function librariesOf(node: string): readonly { readonly inImage: string; readonly onHost: string }[] {
  const listing = execFileSync('ldd', [node], { encoding: 'utf8' });
  const found = [...listing.matchAll(/^\s*(?:(\S+) => )?(\/\S+) \(/gm)];
  const folder = dirname(found.find(([, name]) => name?.startsWith('libc.'))?.[2] ?? '/lib/libc.so');
  // The loader is listed by the absolute path at which the binary expects it.
  return found.map(([, name, onHost = '']) => ({ inImage: resolve(folder, name ?? onHost), onHost }));
}
