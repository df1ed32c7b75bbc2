/**
 * Which pods are as their owner wants them? Those of the newest revision of the StatefulSet, and those of earlier ones that differ from it only in
 * what another version of the operator writes, or in spec.config. Such revisions stand in a note on the StatefulSet. No database is restarted for them: each pod gets
 * the new template when it restarts anyway.
 */
import type { StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import type { Live } from './live.ts';
import { ANNOTATION } from './names.ts';

export interface RevisionNote {
  /** A digest of the template that the operator wrote. */
  readonly template: string;
  /** A digest of all in the spec that the template depends on. */
  readonly asked: string;
  /** The same without spec.config. Earlier operators did not write it. */
  readonly askedButConfig?: string;
  /** When somebody typed `kubectl rollout restart`, as it stood on the template. */
  readonly restartedAt: string;
  /** Earlier revisions whose pods are as asked. */
  readonly alike: readonly string[];
}

/** Undefined when there is none, as from an operator that wrote none yet, or when somebody has spoilt it. */
export function noteOn({ metadata }: Live<StatefulSet>): RevisionNote | undefined {
  try {
    const note: RevisionNote = JSON.parse(metadata.annotations?.[ANNOTATION.revisions] ?? '');
    return Array.isArray(note.alike) ? note : undefined;
  } catch {
    return undefined;
  }
}

export const restartedAt = ({ spec }: Live<StatefulSet>): string =>
  spec?.template.metadata?.annotations?.['kubectl.kubernetes.io/restartedAt'] ?? '';

/** That of the template as it is now; undefined while the controller has not looked at it. */
export const newestRevision = ({ metadata, status }: Live<StatefulSet>): string | undefined =>
  status?.observedGeneration === metadata.generation ? status?.updateRevision : undefined;

/** The revisions whose pods are as asked; undefined while nobody knows. */
export function revisionsAsAsked(set: Live<StatefulSet>): readonly string[] | undefined {
  const newest = newestRevision(set);
  const note = noteOn(set);
  const alike = note?.restartedAt === restartedAt(set) ? note.alike : [];
  return newest === undefined ? undefined : [newest, ...alike];
}
