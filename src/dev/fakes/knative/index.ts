/** A fake of Knative's ApiServerSource adapter, which posts an event for each changed object. */
export type { AdapterRequest } from './adapter-event.ts';
export { type ForwardedEvent, Forwarder, type ForwarderOptions } from './forwarder.ts';
