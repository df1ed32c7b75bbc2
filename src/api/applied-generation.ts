/**
 * Records on each owned object the generation of the Mysql from which it was applied.
 *
 * A reconcile reads the Mysql first and its objects later. If a concurrent reconcile applies a newer spec in
 * between, the first one would revert that change, and no write precondition would stop it. The annotation
 * lets it detect that its Mysql is stale.
 */
import { controllerOf, type KubernetesObject } from './kubernetes-object.ts';
import type { Mysql } from './mysql.ts';
import { ANNOTATION } from './object-names-labels-and-ports.ts';

/**
 * Returns the object annotated with the Mysql's generation. The annotation is written whenever the object is
 * applied for another reason. An outdated value does not trigger an update, so an object that a spec change
 * does not affect keeps its old value.
 */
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

/** True if this Mysql owns the object and the object was applied from its current generation. */
export const isOfGeneration = ({ metadata: { uid, generation } }: Mysql, object: KubernetesObject): boolean =>
  generationOn(object, uid) === generation;

/** True if this copy of the Mysql is stale: one of its objects was applied from a newer generation. */
export const isOlderThan = (
  { metadata: { uid, generation } }: Mysql,
  objects: readonly (KubernetesObject | undefined)[],
): boolean => objects.some((object) => generationOn(object, uid) > generation);
