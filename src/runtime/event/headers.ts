/** Builds a CloudEvent without data in binary mode, where the headers are the whole event. */
import { randomUUID } from 'node:crypto';

export interface Attributes extends Readonly<Record<string, string>> {
  readonly type: string;
  readonly source: string;
  readonly subject: string;
}

/**
 * Returns the HTTP headers of a CloudEvent, with a random id unless one is given. It avoids the CloudEvents
 * SDK, which would double the agent's memory.
 */
export function eventHeaders(attributes: Attributes): Record<string, string> {
  const all = { specversion: '1.0', id: randomUUID(), ...attributes };
  return Object.fromEntries(Object.entries(all).map(([name, value]) => [`ce-${name}`, value]));
}
