/** Builds the image to publish: Node and the programs on a distroless base, for each architecture. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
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

/** The default base image. The Dockerfile uses the same one. */
export const BASE = 'gcr.io/distroless/cc-debian13:nonroot';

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
    const hasMadeCaches = architecture === OWN_ARCHITECTURE && node.equals(readFileSync(process.execPath));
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
  const layers = manifest.layers.map(
    (descriptor, index): Layer => ({ descriptor, content: read(descriptor), diffId: rootfs.diff_ids[index] }),
  );
  return { digest: top.digest, layers, env: (config?.Env ?? []) as readonly string[] };
}
