/** The adapter of Knative's ApiServerSource: it posts an event for each change. */
export type { AdapterRequest } from './adapter-event.ts';
export { type ForwardedEvent, Forwarder, type ForwarderOptions } from './forwarder.ts';
