/** Writes a JSON response in the form that the Kubernetes API server uses. */
import type { ServerResponse } from 'node:http';
import type { JsonObject } from './json-helpers.ts';

/**
 * An event of a response, with which a client in the same process takes the body of a success as an object.
 * The body is then not serialised. The client must copy it, because it shares parts with the stored objects.
 */
export const JSON_BODY = Symbol('JSON body');

export function sendJsonResponse(
  response: ServerResponse,
  status: number,
  body: JsonObject,
  headers: Record<string, string | string[]> = {},
): void {
  const isTaken = status < 300 && response.emit(JSON_BODY, body);
  const text = isTaken ? '' : `${JSON.stringify(body)}\n`;
  response
    .writeHead(status, {
      'content-type': 'application/json',
      'content-length': Buffer.byteLength(text),
      ...headers,
    })
    .end(text);
}
