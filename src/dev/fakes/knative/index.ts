/** A fake of Knative's ApiServerSource adapter, which posts an event for each changed object. */

export { type ForwardedEvent, Forwarder, type ForwarderOptions } from './api-event-forwarder.ts';
export type { AdapterRequest } from './build-cloudevent-request.ts';
