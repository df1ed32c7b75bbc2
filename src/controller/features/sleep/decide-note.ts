/** Writes of the sleep note, and the objects that must stay as they are while there is one. */
import { ANNOTATION } from '../../../api/names.ts';
import type { SleepNote } from '../../../api/sleep.ts';
import { identityOf } from '../../../kubernetes/cluster.ts';
import type { Action } from '../../actions/action.ts';
import type { Change } from '../../desired/change.ts';
import type { Facts } from '../../facts/facts.ts';
import { route } from './decide-routes.ts';
import { isWaking } from './facts.ts';

/** By compare-and-swap, so of two functions that stop and wake, one wins. Not an apply: that would bring the template of a changed spec. */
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

/** A non-disruptive step. Hibernation takes over once the StatefulSet records the members in its way. */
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

/** Members wake with the template and the ConfigMap that they fell asleep with. Otherwise a bad image would hit all of them at once. */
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
