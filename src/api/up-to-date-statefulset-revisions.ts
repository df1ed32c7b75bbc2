/**
 * Determines which StatefulSet revisions count as up to date: the newest one, and earlier ones that differ
 * from it only because of an operator upgrade or in spec.config. An annotation on the StatefulSet records
 * these equivalent revisions. Their pods are not restarted, and get the new template whenever they next
 * restart.
 */
import type { StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import type { Live } from './kubernetes-object.ts';
import { ANNOTATION } from './object-names-labels-and-ports.ts';

export interface RevisionRecord {
  /** A digest of the pod template that the operator wrote. */
  readonly template: string;
  /** A digest of all spec fields that affect the pod template. */
  readonly asked: string;
  /**
   * A digest of the spec fields that affect the pod template, except spec.config.
   *
   * Legacy (data of 78f6dde): Revision records of that release lack `askedButConfig`, so the field is
   * optional.
   */
  readonly askedButConfig?: string;
  /**
   * The template's `restartedAt` annotation, which `kubectl rollout restart` sets, at the time of this
   * record.
   */
  readonly restartedAt: string;
  /** The earlier revisions that are equivalent to the newest one, so that their pods need no restart. */
  readonly alike: readonly string[];
}

/**
 * Returns the StatefulSet's record of equivalent revisions, or undefined if the annotation is missing or
 * malformed.
 *
 * Legacy (data of 256a944): StatefulSets of that release have no revision record, so its absence is not an
 * error.
 */
export function revisionRecordOn({ metadata }: Live<StatefulSet>): RevisionRecord | undefined {
  try {
    const record: RevisionRecord = JSON.parse(metadata.annotations?.[ANNOTATION.revisions] ?? '');
    return Array.isArray(record.alike) ? record : undefined;
  } catch {
    return undefined;
  }
}

export const restartedAt = ({ spec }: Live<StatefulSet>): string =>
  spec?.template.metadata?.annotations?.['kubectl.kubernetes.io/restartedAt'] ?? '';

/**
 * Returns the revision of the current pod template, or undefined until the StatefulSet controller has
 * observed it.
 */
export const newestRevision = ({ metadata, status }: Live<StatefulSet>): string | undefined =>
  status?.observedGeneration === metadata.generation ? status?.updateRevision : undefined;

/**
 * Returns the revisions whose pods need no restart, or undefined until the StatefulSet controller has
 * observed the current template.
 */
export function upToDateRevisions(set: Live<StatefulSet>): readonly string[] | undefined {
  const newest = newestRevision(set);
  const record = revisionRecordOn(set);
  const alike = record?.restartedAt === restartedAt(set) ? record.alike : [];
  return newest === undefined ? undefined : [newest, ...alike];
}
