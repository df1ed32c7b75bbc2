/**
 * spec.commonMetadata on Secrets and volume claims. These are created and not applied, so no apply could take a label away again. An annotation
 * lists the keys instead, and a merge patch keeps them in step.
 */
import type { ObjectMeta } from 'kubernetes-types/meta/v1.d.ts';
import type { Mysql } from '../../api/mysql.ts';
import { ANNOTATION } from '../../api/names.ts';
import type { Marks } from '../../kubernetes/cluster.ts';

type Texts = Readonly<Record<string, string>>;

/**
 * For the passwords and the CA, which have no owner. Argo CD 2 takes such an object for its own when app.kubernetes.io/instance names an
 * Application (Argo CD manual: Resource Tracking, Sync Options, Compare Options).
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

/** For an object that is about to be created. */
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

/** Undefined when the live object is as it should be. */
export function metadataPatch(mysql: Mysql, live: ObjectMeta, ownAnnotations: Texts = {}): Marks | undefined {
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

/** Nothing when somebody has spoilt the annotation. */
function trackedOn({ annotations }: ObjectMeta): readonly (readonly string[])[] {
  const text = annotations?.[ANNOTATION.commonMetadata];
  try {
    return text ? JSON.parse(text).map((keys: unknown[]) => keys.map(String)) : [];
  } catch {
    return [];
  }
}
