/**
 * Writes the sleep record on the StatefulSet, and decides which objects must not be updated while that record
 * exists.
 */
import { ANNOTATION } from '../../../api/names.ts';
import type { SleepNote } from '../../../api/sleep.ts';
import { identityOf } from '../../../kubernetes/cluster.ts';
import type { Action } from '../../actions/action.ts';
import type { Change } from '../../desired/change.ts';
import type { Facts } from '../../facts/facts.ts';
import { route } from './decide-routes.ts';
import { isWaking } from './facts.ts';

/**
 * Returns the action that writes or removes the sleep record, and optionally sets the replicas. It is a
 * compare-and-swap, so only one of a concurrent stop and wake succeeds. It is a patch, because an apply would
 * also bring the pod template of a changed spec.
 */
export function writeNote(
  { observed }: Facts,
  note: SleepNote | undefined,
  replicas?: number,
): readonly Action[] {
  const set = observed.children.statefulSet;
  if (!set) return [];
  const patch = {
    annotations: { [ANNOTATION.sleep]: note ? JSON.stringify(note) : null },
    spec: replicas === undefined ? {} : { replicas },
  };
  return [{ do: replicas === 0 ? 'stop' : 'patchSpec', target: identityOf('StatefulSet', set), patch }];
}

/**
 * Removes the sleep record when the Mysql hibernates. It waits until the StatefulSet holds the member count
 * in its replicas or in the hibernation annotation. This step is non-disruptive.
 */
export function dropNote(facts: Facts): readonly Action[] {
  const {
    size,
    replicas,
    observed: { sleepNote, children },
  } = facts;
  const isRecorded =
    replicas > 0 || children.statefulSet?.metadata.annotations?.[ANNOTATION.members] !== undefined;
  return sleepNote && size === 0 && isRecorded ? writeNote(facts, undefined) : [];
}

/**
 * True if an update of an owned object must be postponed because of sleep. Members wake with the template and
 * ConfigMap with which they fell asleep; otherwise a bad image would break all of them at once.
 */
export function isHeldBack(facts: Facts, { kind, object, live }: Change): boolean {
  const { size, observed } = facts;
  if (!live) return false;
  if (kind === 'Service') {
    const isRouted = route(facts).some(
      (action) => 'target' in action && action.target.name === object.metadata.name,
    );
    return isRouted || observed.sleepNote !== undefined;
  }
  if (!observed.sleepNote || size === 0 || (kind !== 'StatefulSet' && kind !== 'ConfigMap')) return false;
  return observed.sleepNote.phase !== 'Waking' || isWaking(observed);
}
