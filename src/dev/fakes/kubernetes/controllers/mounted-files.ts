/**
 * Computes the files that the kubelet mounts from ConfigMaps, Secrets and the downward API. A pod whose
 * Secret or ConfigMap is missing is scheduled, but waits without an IP address.
 */
import { at, type JsonObject, textAt } from '../api/json-helpers.ts';
import { objectsAt } from '../api/object-accessors.ts';

/** The contents of a pod's mounted files, by volume name and then by path. */
export type MountedFiles = Readonly<Record<string, Readonly<Record<string, Buffer>>>>;

export function filesOf(
  pod: JsonObject,
  find: (kind: 'ConfigMap' | 'Secret', name: string) => JsonObject | undefined,
): MountedFiles {
  const filesFrom = (source: JsonObject): [string, Buffer][] => {
    if (source.downwardAPI)
      return objectsAt(source, 'downwardAPI', 'items').map((item) => metadataFile(pod, item));
    const [kind, request] = source.configMap
      ? (['ConfigMap', at(source, 'configMap')] as const)
      : (['Secret', at(source, 'secret')] as const);
    const object = find(kind, textAt(request, 'secretName') ?? textAt(request, 'name') ?? '');
    const values = (at(object, 'data') ?? {}) as Readonly<Record<string, string>>;
    const items = objectsAt(request, 'items').map((item) => [textAt(item, 'key'), textAt(item, 'path')]);
    const paths = items.length > 0 ? items : Object.keys(values).map((key) => [key, key]);
    return paths.flatMap(([key = '', path = '']): [string, Buffer][] => {
      const value = values[key];
      return value === undefined ? [] : [[path, Buffer.from(value, kind === 'Secret' ? 'base64' : 'utf8')]];
    });
  };
  return Object.fromEntries(
    objectsAt(pod, 'spec', 'volumes').map((volume) => {
      const sources = volume.projected ? objectsAt(volume, 'projected', 'sources') : [volume];
      return [textAt(volume, 'name') ?? '', Object.fromEntries(sources.flatMap(filesFrom))];
    }),
  );
}

/**
 * Returns the path and content of a downward API file. The file is empty while the pod lacks the label or
 * annotation.
 */
function metadataFile(pod: JsonObject, item: JsonObject): [string, Buffer] {
  const [, field = '', key = ''] =
    /^metadata\.(labels|annotations)\['(.+)']$/.exec(textAt(item, 'fieldRef', 'fieldPath') ?? '') ?? [];
  return [textAt(item, 'path') ?? '', Buffer.from(textAt(pod, 'metadata', field, key) ?? '')];
}

/**
 * Returns the kubelet's error for the first volume whose Secret or key is missing, or undefined if there is
 * none.
 */
export function mountFailure(
  pod: JsonObject,
  secretNamed: (name: string) => JsonObject | undefined,
): string | undefined {
  for (const volume of objectsAt(pod, 'spec', 'volumes')) {
    for (const { name, optional, keys } of secretsOf(volume)) {
      const secret = secretNamed(name);
      const missing = secret ? keys.find((key) => at(secret, 'data', key) === undefined) : undefined;
      if (optional || (secret && missing === undefined)) continue;
      const why = secret ? `references non-existent secret key: ${missing}` : `secret "${name}" not found`;
      return `MountVolume.SetUp failed for volume "${textAt(volume, 'name')}" : ${why}`;
    }
  }
  return undefined;
}

/**
 * Returns the kubelet's error for the first volume whose ConfigMap is missing, or undefined if there is none.
 */
export function missingConfigMap(pod: JsonObject, exists: (name: string) => boolean): string | undefined {
  for (const volume of objectsAt(pod, 'spec', 'volumes')) {
    const name = textAt(volume, 'configMap', 'name');
    if (name && !at(volume, 'configMap', 'optional') && !exists(name))
      return `MountVolume.SetUp failed for volume "${textAt(volume, 'name')}" : configmap "${name}" not found`;
  }
  return undefined;
}

const secretsOf = (volume: JsonObject) =>
  [
    at(volume, 'secret'),
    ...objectsAt(volume, 'projected', 'sources').map((source) => at(source, 'secret')),
  ].flatMap((secret) => {
    const name = textAt(secret, 'secretName') ?? textAt(secret, 'name');
    const keys = objectsAt(secret, 'items').map((item) => textAt(item, 'key') ?? '');
    return name ? [{ name, keys, optional: at(secret, 'optional') === true }] : [];
  });
