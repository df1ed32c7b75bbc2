/**
 * Generates the release's software bill of materials in CycloneDX format. It lists the npm packages that
 * esbuild bundled, Node and the base image. Packages that are installed but not bundled are left out.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Builders, Factories } from '@cyclonedx/cyclonedx-library/Contrib/FromNodePackageJson';
import { Factories as LicenseFactories } from '@cyclonedx/cyclonedx-library/Contrib/License';
import { ComponentType } from '@cyclonedx/cyclonedx-library/Enums';
import { Bom, Component } from '@cyclonedx/cyclonedx-library/Models';
import { JSON as Json, JsonSerializer } from '@cyclonedx/cyclonedx-library/Serialize';
import { Spec1dot6 } from '@cyclonedx/cyclonedx-library/Spec';
import { v5 } from 'uuid';
import { NODE_VERSION } from './node-version.ts';

export interface SbomSource {
  readonly root: string;
  readonly version: string;
  /** The paths of the bundled files, relative to `root`. */
  readonly inputs: readonly string[];
  /** The name of the base image. `digests` has its digest for each architecture. */
  readonly base: string;
  readonly digests: Readonly<Record<string, string>>;
}

/**
 * Returns the SBOM as JSON. It has no timestamp or random id, so the same input always gives the same text.
 */
export function sbom(source: SbomSource): string {
  const { root, version, inputs } = source;
  const bom = new Bom();
  const own = new Component(ComponentType.Application, 'mysql-operator', {
    version,
    bomRef: 'mysql-operator',
  });
  bom.metadata.component = own;
  for (const component of [
    ...packagesAmong(inputs).map(npmPackage(root)),
    nodeItself(),
    ...baseImages(source),
  ]) {
    component.bomRef.value = component.purl ?? component.name;
    bom.components.add(component);
    own.dependencies.add(component.bomRef);
  }
  const serializer = new JsonSerializer(new Json.Normalize.Factory(Spec1dot6));
  const text = (): string => `${serializer.serialize(bom, { sortLists: true, space: 2 })}\n`;
  // CycloneDX makes the serial number optional, but actions/attest needs it to recognise the format.
  bom.serialNumber = `urn:uuid:${v5(text(), v5.URL)}`;
  return text();
}

/** Returns the folders of the npm packages that contain the given files. */
export const packagesAmong = (inputs: readonly string[]): readonly string[] => {
  const folders = inputs.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []);
  return [...new Set(folders)].sort();
};

const npmPackage = (root: string) => {
  // Do not parse licence expressions. An SPDX identifier is recorded as one, and any other text as a licence
  // name.
  const licenses = new LicenseFactories.LicenseFactory((expression) => {
    throw new Error(`${expression} is not read`);
  });
  const builder = new Builders.ComponentBuilder(new Factories.ExternalReferenceFactory(), licenses);
  return (folder: string): Component => {
    const manifest = JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'));
    const component = builder.makeComponent(manifest);
    if (!component) throw new Error(`${folder} has no name`);
    const name = manifest.name.split('/').map(encodeURIComponent).join('/');
    component.purl = `pkg:npm/${name}@${encodeURIComponent(manifest.version)}`;
    return component;
  };
};

const nodeItself = (): Component =>
  new Component(ComponentType.Platform, 'node', {
    version: NODE_VERSION,
    purl: `pkg:generic/node@${NODE_VERSION}`,
    cpe: `cpe:2.3:a:nodejs:node.js:${NODE_VERSION}:*:*:*:*:*:*:*`,
  });

/**
 * Returns a component for the base image of each architecture. Its Debian packages are not listed, because
 * scanners find them in the image itself.
 */
const baseImages = ({ base, digests }: SbomSource): readonly Component[] =>
  Object.entries(digests).map(([architecture, digest]) => {
    const name = base.replace(/^docker:\/\//, '');
    const last = name.split('/').at(-1)?.split(/[:@]/)[0] ?? name;
    const purl = `pkg:oci/${last}@${encodeURIComponent(digest)}?arch=${architecture}`;
    return new Component(ComponentType.Container, name, { version: digest, purl });
  });
