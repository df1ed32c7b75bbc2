/** Builds the image to publish: Node and the programs on a distroless base, for each architecture. */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FUNCTIONS } from '../build/bundle.ts';
import { createV8CodeCache } from '../build/create-v8-code-cache.ts';
import { appLayer, NODE_PATH, OWN_ARCHITECTURE, PROCESS } from '../build/image-layers.ts';
import {
  archiveOf,
  type Blob,
  file,
  type ImageArchive,
  imageOf,
  type Layer,
  layerOf,
  pathOf,
} from '../build/oci-image-archive.ts';
import { Misused } from '../script-cli-runner.ts';

/**
 * The default base image, which the Dockerfile uses too. It is the only distroless image with libatomic,
 * without which Node does not start.
 */
export const BASE = 'gcr.io/distroless/nodejs26-debian13:nonroot';
/** The base image's own Node. Its version changes with the tag, so the release brings a pinned one. */
const NODE_OF_BASE = /^(\.?\/)?nodejs\/bin\/node$/m;
const LIBATOMIC = /\/libatomic\.so\.1$/m;

export type Architecture = 'amd64' | 'arm64';

export interface Platform {
  /** A folder with an OCI layout of the base image, for this architecture alone. */
  readonly base: string;
  /** The contents of the Node binary for this architecture. */
  readonly node: Buffer;
}

export interface MultiArchImage extends ImageArchive {
  /** The digest of the base image, by architecture. */
  readonly bases: Readonly<Record<string, string>>;
}

/** Builds the image from the bundles in the folder `programs`, to which it adds their code caches. */
export async function buildMultiArchImage(
  platformFor: (architecture: Architecture) => Promise<Platform>,
  programs: string,
  tag: string,
): Promise<MultiArchImage> {
  const bases: Record<string, string> = {};
  const build = async (architecture: Architecture) => {
    const { base: folder, node } = await platformFor(architecture);
    const base = readBase(folder, architecture);
    bases[architecture] = base.digest;
    const hasMadeCaches = architecture === OWN_ARCHITECTURE && (await tryToCreateCodeCaches(node, programs));
    const own = await Promise.all([
      layerOf([file(NODE_PATH, node, 0o755)]),
      appLayer(programs, hasMadeCaches),
    ]);
    // Keep the base image's variables, which give the location of its CA certificates.
    const Env = [...base.env.filter((variable) => !/^(PATH|NODE_ENV)=/.test(variable)), ...PROCESS.Env];
    return imageOf(
      architecture,
      [...base.layers, ...own],
      { ...PROCESS, Env },
      { 'org.opencontainers.image.base.digest': base.digest },
    );
  };
  const images = await Promise.all([build('amd64'), build('arm64')]);
  return { ...(await archiveOf(images, tag)), bases };
}

/**
 * Creates the code caches with the image's Node binary, because they work with no other. Returns false if
 * that binary cannot run on this machine, as on macOS.
 */
async function tryToCreateCodeCaches(node: Buffer, programs: string): Promise<boolean> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'release-node-'));
  const path = join(folder.path, 'node');
  writeFileSync(path, node, { mode: 0o755 });
  if (!spawnSync(path, ['--version'], { encoding: 'utf8' }).stdout?.startsWith('v')) {
    console.error('The image gets no code caches, because its Node cannot run on this machine.');
    return false;
  }
  for (const name of FUNCTIONS) await createV8CodeCache(path, programs, name);
  return true;
}

type Descriptor = Blob['descriptor'];

function readBase(folder: string, architecture: Architecture) {
  const read = ({ digest }: Descriptor): Buffer => readFileSync(join(folder, pathOf(digest)));
  const [top]: [Descriptor] = JSON.parse(readFileSync(join(folder, 'index.json'), 'utf8')).manifests;
  const manifest: { config: Descriptor; layers: Descriptor[] } = JSON.parse(read(top).toString());
  const { architecture: found, config, rootfs } = JSON.parse(read(manifest.config).toString());
  // Check the architecture, because skopeo copies a single-architecture image even if another architecture
  // was requested.
  if (found !== architecture)
    throw new Misused(
      `--base has no image for ${architecture}, only for ${found}: name one with both amd64 and arm64`,
    );
  const all = manifest.layers.map((descriptor, index) => {
    const layer: Layer = { descriptor, content: read(descriptor), diffId: rootfs.diff_ids[index] };
    const archive = join(folder, pathOf(descriptor.digest));
    return { layer, paths: execFileSync('tar', ['-tf', archive], { encoding: 'utf8', maxBuffer: 1 << 28 }) };
  });
  if (!all.some(({ paths }) => LIBATOMIC.test(paths)))
    throw new Misused(
      `--base has no libatomic.so.1, without which Node does not start: name a mirror of ${BASE}`,
    );
  const isOnlyNode = (paths: string): boolean => NODE_OF_BASE.test(paths) && !/\.so\b/.test(paths);
  const layers = all.filter(({ paths }) => !isOnlyNode(paths)).map(({ layer }) => layer);
  return { digest: top.digest, layers, env: (config?.Env ?? []) as readonly string[] };
}
