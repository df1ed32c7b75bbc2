/** Writes a JSON response in the form that the Kubernetes API server uses. */
import type { ServerResponse } from 'node:http';
import type { JsonObject } from './json-helpers.ts';

export function sendJsonResponse(
  response: ServerResponse,
  status: number,
  body: JsonObject,
  headers: Record<string, string | string[]> = {},
): void {
  const text = `${JSON.stringify(body)}\n`;
  response
    .writeHead(status, {
      'content-type': 'application/json',
      'content-length': Buffer.byteLength(text),
      ...headers,
    })
    .end(text);
}
