/** Reads the event from an HTTP request: a CloudEvent 1.0 in binary or structured mode, but not a batch. */
import type { IncomingHttpHeaders } from 'node:http';
import { CloudEvent, HTTP } from 'cloudevents';
import { messageOf } from '../../util/error-message.ts';
import { isRecord } from '../../util/is-record.ts';
import type { ReceivedEvent } from './route-to-mysql.ts';

/**
 * Thrown if a request is not a valid CloudEvent. The message is logged for the sender's administrator, and is
 * never sent in the response.
 */
export class Malformed extends Error {
  override readonly name = 'Malformed';
}

const STRUCTURED = 'application/cloudevents+json';

/**
 * Parses a request as a CloudEvent, or throws Malformed. The body is read only in structured mode. In binary
 * mode it holds the event's data, which the operator never uses.
 */
export function parseEvent(headers: IncomingHttpHeaders, body: string): ReceivedEvent {
  // Normalize the media type. The SDK compares it literally, so capitals or parameters would select the wrong
  // mode.
  const mediaType = (headers['content-type'] ?? '').split(';')[0]?.trim().toLowerCase() ?? '';
  if (mediaType.startsWith('application/cloudevents-batch')) {
    throw new Malformed('batches are not supported: post one event a request');
  }
  const structured = mediaType.startsWith('application/cloudevents');
  if (structured && mediaType !== STRUCTURED) {
    throw new Malformed(`${mediaType} is not supported: use ${STRUCTURED}, or binary mode`);
  }
  const event = structured ? structuredEvent(body.trim()) : binaryEvent(headers);
  const text = (name: string): string | undefined => {
    const value: unknown = event[name];
    return typeof value === 'string' && value !== '' ? value : undefined;
  };
  return {
    type: event.type,
    subject: text('subject'),
    kind: text('kind'),
    apiversion: text('apiversion'),
    name: text('name'),
    namespace: text('namespace'),
  };
}

function binaryEvent(headers: IncomingHttpHeaders): CloudEvent<unknown> {
  // Pass only the attributes to the SDK, so that a payload that is not JSON cannot make the event malformed.
  const attributes = Object.fromEntries(Object.entries(headers).filter(([name]) => name.startsWith('ce-')));
  requireAttributes((name) => attributes[`ce-${name}`]);
  return toEvent(attributes, undefined);
}

function structuredEvent(body: string): CloudEvent<unknown> {
  let parsed: unknown;
  try {
    parsed = JSON.parse(body);
  } catch (cause) {
    throw new Malformed('the body of a structured event is not valid JSON', { cause });
  }
  if (!isRecord(parsed)) {
    throw new Malformed('the body of a structured event must be one JSON object');
  }
  const attributes = new Map(Object.entries(parsed));
  requireAttributes((name) => attributes.get(name));
  return toEvent({ 'content-type': STRUCTURED }, body);
}

/**
 * Throws Malformed if a required attribute is missing. This must run before the SDK parses the event, because
 * the SDK would fill in a missing id, version or time.
 */
function requireAttributes(sent: (name: string) => unknown): void {
  for (const name of ['specversion', 'id', 'source', 'type']) {
    const value = sent(name);
    if (typeof value !== 'string' || value === '') throw new Malformed(`the CloudEvent has no ${name}`);
  }
  if (sent('specversion') !== '1.0')
    throw new Malformed('this version of CloudEvents is not supported: use 1.0');
}

function toEvent(headers: IncomingHttpHeaders, body: string | undefined): CloudEvent<unknown> {
  let event: unknown;
  try {
    event = HTTP.toEvent({ headers, body });
  } catch (cause) {
    throw new Malformed(`invalid CloudEvent: ${messageOf(cause)}`, {
      cause,
    });
  }
  if (event instanceof CloudEvent) return event;
  throw new Malformed('the request is not a CloudEvent');
}
