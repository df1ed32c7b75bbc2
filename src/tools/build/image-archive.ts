/**
 * Makes the image of all programs as an archive, without a container daemon. The archive is an OCI layout: whoever pushes it unchanged gets
 * the digest that is known here already. It has the manifest.json of docker save, too, for docker load. One layer has Node and the shared
 * libraries that it needs, the other one has dist/. With a daemon, the Dockerfile makes the same image.
 */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, globSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { type Entry, tarball } from './tarball.ts';

export interface ImageArchive {
  readonly bytes: Buffer;
  /** The name of the image's manifest in every registry: sha256:… */
  readonly digest: string;
  /** The bytes that a registry would store of it. */
  readonly compressed: number;
}

const ARCHITECTURES: Readonly<Record<string, string>> = { x64: 'amd64', arm64: 'arm64' };
/** Numeric, because Kubernetes checks runAsNonRoot by number. The same user as in distroless images. */
const USER = '65532:65532';

/** `node`: path of the Node binary, the same one that made the code caches in `dist`. The same content gives the same bytes. */
export async function imageArchive(node: string, dist: string, tag: string): Promise<ImageArchive> {
  const contents = await Promise.all([nodeEntries(node), appEntries(dist)].map(tarball));
  const layers = (await Promise.all(contents.map((content) => promisify(gzip)(content)))).map((content) =>
    blob('layer.v1.tar+gzip', content),
  );
  const config = jsonBlob('config.v1+json', {
    architecture: ARCHITECTURES[process.arch] ?? process.arch,
    os: 'linux',
    config: {
      User: USER,
      Env: ['PATH=/usr/local/bin:/usr/bin:/bin', 'NODE_ENV=production'],
      Entrypoint: ['/usr/local/bin/node', '/app/reconcile.cjs'],
      WorkingDir: '/app',
      ExposedPorts: { '8080/tcp': {} },
    },
    rootfs: { type: 'layers', diff_ids: contents.map((content) => `sha256:${sha256(content)}`) },
    history: layers.map(() => ({ created: '1970-01-01T00:00:00Z', created_by: 'npm run image' })),
  });
  const manifest = jsonBlob('manifest.v1+json', {
    schemaVersion: 2,
    mediaType: mediaType('manifest.v1+json'),
    config: config.descriptor,
    layers: layers.map(({ descriptor }) => descriptor),
  });
  const annotations = {
    'io.containerd.image.name': tag,
    'org.opencontainers.image.ref.name': tag.slice(tag.lastIndexOf(':') + 1),
  };
  const index = { schemaVersion: 2, manifests: [{ ...manifest.descriptor, annotations }] };
  const forDocker = [{ Config: config.path, RepoTags: [tag], Layers: layers.map(({ path }) => path) }];
  const bytes = await tarball([
    ...[...layers, config, manifest].map(({ path, content }) => file(path, content)),
    file('oci-layout', json({ imageLayoutVersion: '1.0.0' })),
    file('index.json', json(index)),
    file('manifest.json', json(forDocker)),
  ]);
  const compressed = layers.reduce((sum, { content }) => sum + content.length, 0);
  return { bytes, digest: manifest.descriptor.digest, compressed };
}

const mediaType = (kind: string): string => `application/vnd.oci.image.${kind}`;
const json = (value: object): Buffer => Buffer.from(JSON.stringify(value));
const jsonBlob = (kind: string, value: object) => blob(kind, json(value));

/** A part of the image, which others name by its digest. */
function blob(kind: string, content: Buffer) {
  const hash = sha256(content);
  const descriptor = { mediaType: mediaType(kind), digest: `sha256:${hash}`, size: content.length };
  return { path: `blobs/sha256/${hash}`, content, descriptor };
}

/** The loader and the shared libraries that the binary needs, at the places where it looks for them. */
export function librariesOf(node: string): readonly string[] {
  const listing = execFileSync('ldd', [node], { encoding: 'utf8' });
  const paths = new Set([...listing.matchAll(/\/\S+\.so\S*/g)].map(([path]) => path));
  return [...paths].filter(existsSync);
}

function nodeEntries(node: string): Entry[] {
  const program = (path: string, from: string) => ({
    ...file(path, readFileSync(realpathSync(from))),
    mode: 0o755,
  });
  return withFolders([
    program('usr/local/bin/node', node),
    ...librariesOf(node).map((path) => program(path.slice(1), path)),
    { path: 'tmp', mode: 0o1777, type: 'directory' },
    file(
      'etc/passwd',
      Buffer.from('root:x:0:0:root:/root:/sbin/nologin\nnonroot:x:65532:65532:nonroot:/app:/sbin/nologin\n'),
    ),
  ]);
}

/** The functions' files in dist/, as /app. Other files in dist/, such as an earlier image, are left out. */
function appEntries(dist: string): Entry[] {
  const files = globSync(['*.cjs', '*.cache', 'scripts/*.sh'], { cwd: dist }).sort();
  return withFolders(files.map((path) => file(join('app', path), readFileSync(join(dist, path)))));
}

const file = (path: string, content: Buffer): Entry => ({ path, mode: 0o644, type: 'file', content });

function withFolders(entries: readonly Entry[]): Entry[] {
  const folders = new Set<string>();
  for (const { path } of entries) for (let up = dirname(path); up !== '.'; up = dirname(up)) folders.add(up);
  const made = [...folders].sort().map((path): Entry => ({ path, mode: 0o755, type: 'directory' }));
  return [...made, ...entries];
}

const sha256 = (bytes: Buffer): string => createHash('sha256').update(bytes).digest('hex');
