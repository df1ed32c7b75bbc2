/**
 * Builds the files of a release: the manifests, the image, the Helm chart, the plugin, the SBOM and the
 * checksums.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { bundle } from '../build/bundle.ts';
import { PROGRAM, pluginPackage } from '../build/bundle-kubectl-plugin.ts';
import { tarball } from '../build/tarball.ts';
import { referenceProblem } from '../build/validate-image-reference.ts';
import { Misused } from '../script-cli-runner.ts';
import { type Architecture, buildMultiArchImage, type Platform } from './build-multi-arch-image.ts';
import { chart } from './chart.ts';
import { kustomize } from './render-kustomization.ts';
import { sbom } from './sbom.ts';

export interface ReleaseOptions {
  readonly root: string;
  /** The working folder in which the image's programs are built. */
  readonly programs: string;
  /** The name of the operator's image, without a tag. */
  readonly image: string;
  readonly version: string;
  /** The name of the base image, for the SBOM. */
  readonly base: string;
  readonly platformFor: (architecture: Architecture) => Promise<Platform>;
  /** The folder for the release's files. Its previous contents are deleted. */
  readonly output: string;
}

/** The placeholder image in the repository's manifests, which a release replaces with its own. */
const UNRELEASED = 'dev.local/mysql-operator:latest';

/** A pattern for one number of a version. It allows 15 digits, because npm rejects numbers above 2^53. */
const NUMBER = '(0|[1-9]\\d{0,14})';
const PRERELEASE = '(0|[1-9]\\d*|\\d*[a-zA-Z-][0-9a-zA-Z-]*)';
/**
 * Matches the versions that npm, Helm and registries all accept: a Semantic Version without build metadata,
 * because an image tag cannot contain `+`.
 */
const VERSION = new RegExp(`^${NUMBER}\\.${NUMBER}\\.${NUMBER}(-${PRERELEASE}(\\.${PRERELEASE})*)?$`);

export interface Released {
  /** The reference of the released image, with tag and digest. */
  readonly image: string;
  /** All files that were bundled, as paths from the project's root. */
  readonly inputs: readonly string[];
}

/**
 * Builds the release into `options.output`. Throws Misused, before it writes anything, if the image name
 * or the version is invalid.
 */
export async function release(options: ReleaseOptions): Promise<Released> {
  check(options);
  const { root, programs, version, output } = options;
  const rendered = (folder: string) => kustomize(join(root, folder));
  const operator = rendered('knative');
  const deployments = rendered('knative/base-without-knative');
  const crd = rendered('crds');
  const monitoring = rendered('knative/monitoring');
  const policy = rendered('knative/policy');
  const bundles = await bundle(root, programs);
  const tag = `${options.image}:${version}`;
  const archive = await buildMultiArchImage(options.platformFor, programs, tag);
  // The tag is only for readability, because the image is pulled by its digest.
  const image = `${tag}@${archive.digest}`;
  const released = operator.replaceAll(UNRELEASED, image);
  const withoutKnative = deployments.replaceAll(UNRELEASED, image);
  const plugin = await pluginPackage(root, version);
  const inputs = [...bundles, plugin].flatMap((part) => part.inputs);
  const sample = readFileSync(join(root, 'crds/samples/mysql-sample.yaml'), 'utf8');
  const license = readFileSync(join(root, 'LICENSE'));
  const files: Readonly<Record<string, string | Buffer>> = {
    'mysql-operator-crd.yaml': `# Whoever deletes this deletes every Mysql, MysqlDatabase and MysqlSource.\n${crd}`,
    'mysql-operator.yaml': `# mysql-operator ${version}. mysql-operator-crd.yaml comes first.\n${released}`,
    'mysql-operator-without-knative.yaml': `# mysql-operator ${version}, in place of mysql-operator.yaml. mysql-operator-crd.yaml comes first.\n${withoutKnative}`,
    'mysql-operator-policy.yaml': policy,
    'mysql-operator-monitoring.yaml': monitoring,
    'mysql-operator-image.tar': archive.bytes,
    [`mysql-operator-${version}.tgz`]: await packed('mysql-operator', {
      ...chart({ version, image, operator: released, withoutKnative, crd, policy, monitoring, sample }),
      LICENSE: license,
    }),
    [PROGRAM]: plugin.program,
    [`${PROGRAM}-${version}.tgz`]: await packed('package', {
      'package.json': plugin.manifest,
      [PROGRAM]: plugin.program,
      LICENSE: license,
    }),
    'mysql-operator.cdx.json': sbom({ root, version, inputs, base: options.base, digests: archive.bases }),
  };
  const sums = Object.entries(files).map(([name, content]) => `${sha256(content)}  ${name}\n`);
  rmSync(output, { recursive: true, force: true });
  mkdirSync(output, { recursive: true });
  for (const [name, content] of Object.entries({ ...files, SHA256SUMS: sums.join('') }))
    writeFileSync(join(output, name), content, { mode: modeOf(name) });
  return { image, inputs };
}

function check({ image, version }: ReleaseOptions): void {
  if (!VERSION.test(version))
    throw new Misused(`--version is like 1.2.3 or 1.2.3-rc.1, not ${JSON.stringify(version)}`);
  if (/:[^/]*$/.test(image)) throw new Misused('--image must have no tag: the version becomes the tag');
  const problem = referenceProblem(`${image}:${version}`);
  if (problem) throw new Misused(`--image ${image}: ${problem}`);
}

/** Returns a .tgz archive with all files under one top-level folder, as Helm and npm require. */
const packed = async (folder: string, files: Readonly<Record<string, string | Buffer>>): Promise<Buffer> =>
  gzipSync(
    await tarball(
      Object.entries(files).map(([name, content]) => ({
        path: `${folder}/${name}`,
        mode: modeOf(name),
        type: 'file',
        content: Buffer.from(content),
      })),
    ),
  );

const modeOf = (name: string): number => (name === PROGRAM ? 0o755 : 0o644);

const sha256 = (content: string | Buffer): string => createHash('sha256').update(content).digest('hex');
