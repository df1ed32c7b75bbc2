/**
 * Records Kubernetes Events for the fake controllers. Repeating a message about the same object increments
 * the existing Event's count.
 */
import type { Api } from '../api/api-verbs.ts';
import { type JsonObject, textAt } from '../api/json-helpers.ts';
import { nameOf, namespaceOf, timestamp, uidOf } from '../api/object-accessors.ts';
import { referenceToOwner } from './owner-references.ts';

export interface EventDetails {
  readonly manager: string;
  /** The name of the controller that reports the Event. */
  readonly component: string;
  /** The Event's type. The default is Warning. */
  readonly type?: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
}

export function recordEvent(
  api: Api,
  about: JsonObject,
  { manager, component, type = 'Warning', reason, message }: EventDetails,
  at: Date,
): void {
  const kind = api.kindOf('v1', 'Event');
  const namespace = namespaceOf(about);
  const now = timestamp(at);
  const reported = api
    .list(kind, namespace)
    .find((one) => one.message === message && textAt(one, 'involvedObject', 'uid') === uidOf(about));
  if (reported) {
    const again = { ...reported, count: Number(reported.count) + 1, lastTimestamp: now };
    api.update(kind, namespace, nameOf(reported), again, { manager });
    return;
  }
  const event = {
    metadata: { generateName: `${nameOf(about)}.` },
    involvedObject: { ...referenceToOwner(about), namespace },
    type,
    reason,
    message,
    source: { component },
    firstTimestamp: now,
    lastTimestamp: now,
    count: 1,
  };
  api.create(kind, namespace, event, { manager });
}
