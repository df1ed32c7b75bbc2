/**
 * Writes the sleep record, a StatefulSet annotation that exists while the Mysql falls asleep, sleeps or
 * wakes. It also decides which objects must not be updated during that time.
 */
import { ANNOTATION } from '../../../api/object-names-labels-and-ports.ts';
import type { SleepRecord } from '../../../api/sleep-state-annotation.ts';
import { identityOf } from '../../../kubernetes/client-interface.ts';
import type { Action } from '../../actions/action.ts';
import type { ObjectChange } from '../../desired/diff-live-and-desired-object.ts';
import type { Facts } from '../../facts/facts.ts';
import { serviceSelectorPatches } from './decide-service-selectors.ts';
import { isWaking } from './facts.ts';

/**
 * Returns the action that writes or removes the sleep record, and optionally sets the replicas. It is a
 * compare-and-swap, so only one of a concurrent stop and wake succeeds. It is a patch, because an apply would
 * also bring the pod template of a changed spec.
 */
export function writeSleepRecord(
  { observed }: Facts,
  record: SleepRecord | undefined,
  replicas?: number,
): readonly Action[] {
  const set = observed.children.statefulSet;
  if (!set) return [];
  const patch = {
    annotations: { [ANNOTATION.sleep]: record ? JSON.stringify(record) : null },
    spec: replicas === undefined ? {} : { replicas },
  };
  return [{ do: replicas === 0 ? 'stop' : 'patchSpec', target: identityOf('StatefulSet', set), patch }];
}

/**
 * Removes the StatefulSet's sleep annotation when the user hibernates a sleeping Mysql (`size: 0`). That
 * annotation holds the number of members, so it stays until the replica count or the hibernation annotation
 * has that number. This step is non-disruptive.
 */
export function removeSleepRecord(facts: Facts): readonly Action[] {
  const {
    size,
    replicas,
    observed: { sleepRecord, children },
  } = facts;
  const isRecorded =
    replicas > 0 || children.statefulSet?.metadata.annotations?.[ANNOTATION.members] !== undefined;
  return sleepRecord && size === 0 && isRecorded ? writeSleepRecord(facts, undefined) : [];
}

/**
 * True if an update of an owned object must be postponed because of sleep. Members wake with the template and
 * ConfigMap with which they fell asleep; otherwise a bad image would break all of them at once.
 */
export function isUpdatePostponedBySleep(facts: Facts, { kind, object, live }: ObjectChange): boolean {
  const { size, observed } = facts;
  if (!live) return false;
  if (kind === 'Service') {
    const isRouted = serviceSelectorPatches(facts).some(
      (action) => 'target' in action && action.target.name === object.metadata.name,
    );
    return isRouted || observed.sleepRecord !== undefined;
  }
  if (!observed.sleepRecord || size === 0 || (kind !== 'StatefulSet' && kind !== 'ConfigMap')) return false;
  return observed.sleepRecord.phase !== 'Waking' || isWaking(observed);
}
