/** Builds a CloudEvent without data in binary mode, where the headers are the whole event. */
import { CloudEvent, HTTP } from 'cloudevents';

export interface Attributes extends Readonly<Record<string, string>> {
  readonly type: string;
  readonly source: string;
  readonly subject: string;
}

/** The SDK adds an id and the time where they are missing. */
export function eventHeaders(attributes: Attributes): Record<string, string> {
  // not strict: a SinkBinding's extension with a name like my-team must not stop the resync
  const { headers } = HTTP.binary(new CloudEvent(attributes, false));
  // the SDK announces JSON even when there is no body
  const sent = Object.entries(headers).filter(([name]) => name !== 'content-type');
  return Object.fromEntries(sent.map(([name, value]) => [name, String(value)]));
}
