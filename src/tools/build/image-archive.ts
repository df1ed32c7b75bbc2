/** What the operator's image holds, and an image for local clusters. That one has the libraries of this machine, so it needs no registry. */
import { execFileSync } from 'node:child_process';
import { existsSync, globSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { BUILT_SCRIPTS } from '../../mysql/scripts.ts';
import { file, type Image, imageOf, type Layer, layerOf } from './oci.ts';

export const NODE_PATH = 'usr/local/bin/node';

export const PROCESS = {
  // numeric, because Kubernetes checks runAsNonRoot by number. The same user as in distroless images
  User: '65532:65532',
  Env: ['PATH=/usr/local/bin:/usr/bin:/bin', 'NODE_ENV=production'],
  Entrypoint: [`/${NODE_PATH}`, '/app/reconcile.cjs'],
  WorkingDir: '/app',
  ExposedPorts: { '8080/tcp': {} },
} as const;

export const OWN_ARCHITECTURE: string = process.arch === 'x64' ? 'amd64' : process.arch;

/** The functions' files in `dist`, as /app. Code caches are good only for the Node that made them. */
export function appLayer(dist: string, hasCaches = true): Promise<Layer> {
  const files = globSync(['*.cjs', ...(hasCaches ? ['*.cache'] : []), BUILT_SCRIPTS], { cwd: dist }).sort();
  return layerOf(files.map((path) => file(join('app', path), readFileSync(join(dist, path)))));
}

/** `node`: path of the Node binary, the same one that made the code caches in `dist`. */
export async function localImage(node: string, dist: string): Promise<Image> {
  return imageOf(OWN_ARCHITECTURE, await Promise.all([localSystemLayer(node), appLayer(dist)]), PROCESS);
}

/** This Node binary, and what it needs to run. */
export function localSystemLayer(node: string): Promise<Layer> {
  const program = (path: string, from: string) => file(path, readFileSync(realpathSync(from)), 0o755);
  return layerOf([
    program(NODE_PATH, node),
    ...librariesOf(node).map((path) => program(path.slice(1), path)),
    { path: 'tmp', mode: 0o1777, type: 'directory' },
    file(
      'etc/passwd',
      Buffer.from('root:x:0:0:root:/root:/sbin/nologin\nnonroot:x:65532:65532:nonroot:/app:/sbin/nologin\n'),
    ),
  ]);
}

/** The loader and the shared libraries that the binary needs, at the places where it looks for them. */
function librariesOf(node: string): readonly string[] {
  const listing = execFileSync('ldd', [node], { encoding: 'utf8' });
  const paths = new Set([...listing.matchAll(/\/\S+\.so\S*/g)].map(([path]) => path));
  return [...paths].filter(existsSync);
}
