/**
 * Lists what the release holds that others have made, as CycloneDX: the packages whose files esbuild has read, Node, and the shared
 * libraries that the image carries. What is only installed is not in it.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parseEnv } from 'node:util';
import { Builders, Factories } from '@cyclonedx/cyclonedx-library/Contrib/FromNodePackageJson';
import { Factories as LicenseFactories } from '@cyclonedx/cyclonedx-library/Contrib/License';
import { ComponentType } from '@cyclonedx/cyclonedx-library/Enums';
import { Bom, Component } from '@cyclonedx/cyclonedx-library/Models';
import { JSON as Json, JsonSerializer } from '@cyclonedx/cyclonedx-library/Serialize';
import { Spec1dot6 } from '@cyclonedx/cyclonedx-library/Spec';
import { librariesOf } from '../build/image-archive.ts';

export interface SbomSource {
  readonly root: string;
  readonly version: string;
  /** Paths of the bundled files from `root`. */
  readonly inputs: readonly string[];
  /** Path of the Node binary that the image has. */
  readonly node: string;
}

/** Has neither a time nor a number of its own: the same content gives the same text. */
export function sbom({ root, version, inputs, node }: SbomSource): string {
  const bom = new Bom();
  const own = new Component(ComponentType.Application, 'mysql-operator', {
    version,
    bomRef: 'mysql-operator',
  });
  bom.metadata.component = own;
  for (const component of [
    ...packagesAmong(inputs).map(npmPackage(root)),
    nodeItself(),
    ...libraries(node),
  ]) {
    component.bomRef.value = component.purl ?? component.name;
    bom.components.add(component);
    own.dependencies.add(component.bomRef);
  }
  const serializer = new JsonSerializer(new Json.Normalize.Factory(Spec1dot6));
  return `${serializer.serialize(bom, { sortLists: true, space: 2 })}\n`;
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
  const { node: version } = process.versions;
  return new Component(ComponentType.Platform, 'node', {
    version,
    purl: `pkg:generic/node@${version}`,
    cpe: `cpe:2.3:a:nodejs:node.js:${version}:*:*:*:*:*:*:*`,
  });
};

/** By the Debian packages that they come from, or by their file names where dpkg does not know them. */
function libraries(node: string): readonly Component[] {
  const paths = librariesOf(node);
  const ask = (...args: readonly string[]) =>
    spawnSync('dpkg-query', args, { encoding: 'utf8' }).stdout ?? '';
  // a package may name a file in /lib that is found in /usr/lib, and the other way round
  const found = ask('--search', ...paths, ...paths.map((path) => join('/usr', path)));
  const owners = new Set(Array.from(found.matchAll(/^(\S+): /gm), ([, owner = '']) => owner));
  if (owners.size === 0) return paths.map((path) => new Component(ComponentType.Library, basename(path)));
  const { ID, VERSION_ID } = parseEnv(readFileSync('/etc/os-release', 'utf8'));
  return Array.from(
    ask('--show', ...owners).matchAll(/^([^:\s]+):?(\S*)\t(.+)$/gm),
    ([, name = '', arch, version = '']) => {
      const purl = `pkg:deb/${ID}/${name}@${encodeURIComponent(version)}?arch=${arch}&distro=${ID}-${VERSION_ID}`;
      return new Component(ComponentType.Library, name, { version, purl });
    },
  );
}
