/**
 * Lists what the release holds that others have made, as CycloneDX: the packages whose files esbuild has read, Node, and the base
 * image. What is only installed is not in it.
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
import project from '../../../package.json' with { type: 'json' };

export interface SbomSource {
  readonly root: string;
  readonly version: string;
  /** Paths of the bundled files from `root`. */
  readonly inputs: readonly string[];
  /** The base image, and its digests by architecture. */
  readonly base: string;
  readonly digests: Readonly<Record<string, string>>;
}

/** Has no time and nothing random: the same content gives the same text. */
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
  // optional in CycloneDX, but actions/attest knows the format by it
  bom.serialNumber = `urn:uuid:${v5(text(), v5.URL)}`;
  return text();
}

/** The folders of the packages that these files belong to. */
export const packagesAmong = (inputs: readonly string[]): readonly string[] => {
  const folders = inputs.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? []);
  return [...new Set(folders)].sort();
};

const npmPackage = (root: string) => {
  // an identifier of SPDX is known as such, and anything else is told as it stands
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

const nodeItself = (): Component => {
  const { node: version } = project.optionalDependencies;
  return new Component(ComponentType.Platform, 'node', {
    version,
    purl: `pkg:generic/node@${version}`,
    cpe: `cpe:2.3:a:nodejs:node.js:${version}:*:*:*:*:*:*:*`,
  });
};

/** The base lists its own Debian packages, where scanners find them. */
const baseImages = ({ base, digests }: SbomSource): readonly Component[] =>
  Object.entries(digests).map(([architecture, digest]) => {
    const name = base.replace(/^docker:\/\//, '');
    const last = name.split('/').at(-1)?.split(/[:@]/)[0] ?? name;
    const purl = `pkg:oci/${last}@${encodeURIComponent(digest)}?arch=${architecture}`;
    return new Component(ComponentType.Container, name, { version: digest, purl });
  });
