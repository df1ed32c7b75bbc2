/**
 * Maintains spec.commonMetadata on Secrets and volume claims. These objects are created rather than applied,
 * so server-side apply could not remove a label from them. Instead, an annotation lists the managed keys, and
 * a merge patch updates them.
 */
import type { ObjectMeta } from 'kubernetes-types/meta/v1.d.ts';
import type { Mysql } from '../../api/mysql.ts';
import { ANNOTATION } from '../../api/object-names-labels-and-ports.ts';
import type { MetadataPatch } from '../../kubernetes/client-interface.ts';

type Texts = Readonly<Record<string, string>>;

/**
 * Annotations that keep Argo CD from pruning the Secrets with the passwords and the CA, which may have no
 * owner. Argo CD 2 treats such an object as its own if app.kubernetes.io/instance names an Application (Argo
 * CD manual: Resource Tracking, Sync Options, Compare Options).
 */
export const NEVER_PRUNED: Texts = {
  'argocd.argoproj.io/compare-options': 'IgnoreExtraneous',
  'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false',
};

function wantedOn({ spec }: Mysql, ownAnnotations: Texts): { labels: Texts; annotations: Texts } {
  const { labels = {}, annotations = {} } = spec.commonMetadata ?? {};
  const keys = [Object.keys(labels).sort(), Object.keys(annotations).sort()];
  const tracking = keys.flat().length > 0 && { [ANNOTATION.commonMetadata]: JSON.stringify(keys) };
  return { labels, annotations: { ...annotations, ...ownAnnotations, ...tracking } };
}

/**
 * Adds spec.commonMetadata, and the annotation that lists its keys, to the metadata of an object that is
 * about to be created.
 */
export function withTrackedMetadata<Metadata extends ObjectMeta>(
  mysql: Mysql,
  metadata: Metadata,
): Metadata & ObjectMeta {
  const { labels, annotations } = wantedOn(mysql, metadata.annotations ?? {});
  return {
    ...metadata,
    labels: { ...labels, ...metadata.labels },
    ...(Object.keys(annotations).length > 0 && { annotations }),
  };
}

/**
 * Returns the merge patch that updates a live object's labels and annotations, or undefined if they are up to
 * date.
 */
export function metadataPatch(
  mysql: Mysql,
  live: ObjectMeta,
  ownAnnotations: Texts = {},
): MetadataPatch | undefined {
  const wanted = wantedOn(mysql, ownAnnotations);
  const [labelKeys = [], annotationKeys = []] = trackedOn(live);
  const labels = difference(wanted.labels, live.labels ?? {}, labelKeys);
  const annotations = difference(wanted.annotations, live.annotations ?? {}, [
    ...annotationKeys,
    ANNOTATION.commonMetadata,
  ]);
  return Object.keys({ ...labels, ...annotations }).length > 0 ? { labels, annotations } : undefined;
}

const difference = (wanted: Texts, live: Texts, tracked: readonly string[]): Record<string, string | null> =>
  Object.fromEntries(
    [...tracked, ...Object.keys(wanted)]
      .filter((key) => wanted[key] !== live[key])
      .map((key) => [key, wanted[key] ?? null]),
  );

/**
 * Returns the label keys and annotation keys that the tracking annotation lists. The result is empty if that
 * annotation is missing or malformed.
 */
function trackedOn({ annotations }: ObjectMeta): readonly (readonly string[])[] {
  const text = annotations?.[ANNOTATION.commonMetadata];
  try {
    return text ? JSON.parse(text).map((keys: unknown[]) => keys.map(String)) : [];
  } catch {
    return [];
  }
}
