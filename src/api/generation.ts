/**
 * Notes on each owned object from which generation of the spec it was applied. A reconcile reads the Mysql first and its objects later. When
 * another reconcile applies a newer spec in between, the first reconcile would undo that, and no precondition of its writes would stop it.
 */
import { controllerOf, type KubernetesObject } from './live.ts';
import type { Mysql } from './mysql.ts';
import { ANNOTATION } from './names.ts';

/** Every apply carries the note, but an old note is no reason to apply: an object that a new spec does not change keeps it. */
export function withGeneration<T extends KubernetesObject>(
  object: T,
  { metadata: { generation } }: Mysql,
): T {
  const annotations = { ...object.metadata?.annotations, [ANNOTATION.generation]: `${generation}` };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

function generationOn(object: KubernetesObject | undefined, uid: string): number {
  const isOwned = object && controllerOf(object)?.uid === uid;
  return isOwned ? Number(object.metadata?.annotations?.[ANNOTATION.generation]) : Number.NaN;
}

/** Whether it was applied from the present spec of this very Mysql. */
export const isOfGeneration = ({ metadata: { uid, generation } }: Mysql, object: KubernetesObject): boolean =>
  generationOn(object, uid) === generation;

/** Whether one of the objects was applied from a newer spec of this very Mysql. */
export const isOlderThan = (
  { metadata: { uid, generation } }: Mysql,
  objects: readonly (KubernetesObject | undefined)[],
): boolean => objects.some((object) => generationOn(object, uid) > generation);
