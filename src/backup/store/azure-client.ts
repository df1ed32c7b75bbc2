/**
 * Sends a request of the Azure SDK through our own HTTP client, so that the response is limited before the
 * SDK parses it.
 */
import { Readable } from 'node:stream';
import type { ContainerClient, HttpOperationResponse, WebResource } from '@azure/storage-blob';
import { azureError } from './azure-errors.ts';
import type { AzureSettings } from './azure-settings.ts';
import type { SettingsOrigin } from './error-advice.ts';
import type { HttpRequest, Send, StoreResponse } from './http-client.ts';
import { isCheapToParse, MAX_RESPONSE_BYTES, readAtMost } from './response-limits.ts';
import { StoreError } from './store.ts';

export interface ContainerAccess extends AzureSettings {
  readonly send: Send;
  readonly origin: SettingsOrigin;
}

export interface Call<Output> {
  /**
   * Makes exactly one SDK request. An error that it throws after the response has arrived counts as a
   * malformed response.
   */
  readonly run: (container: ContainerClient) => Promise<Output>;
  /** The HTTP status that means success. */
  readonly status: number;
  /**
   * The kind of response body. A blob is left unread for the caller to stream, and a listing is parsed. By
   * default, the body is ignored.
   */
  readonly body?: 'blob' | 'listing';
}

/** The number of blobs in a page of a listing. Each takes about 700 bytes plus its name. */
export const PAGE_SIZE = 250;
const MAX_PAGE_BYTES = 1024 * 1024;
/** The maximum number of XML tags in a page of a listing. One blob has about 40. */
const MAX_PAGE_TAGS = 80 * PAGE_SIZE;

const CLIENT_SETTINGS = {
  // Turn off the SDK's retries. Those of retries.ts are limited by time instead of attempts.
  retryOptions: { maxTries: 1 },
  // This placeholder keeps the SDK from reading HTTPS_PROXY, on which it fails if the scheme is missing. Our
  // HTTP client applies the real proxy.
  proxyOptions: { host: 'http://unused.invalid', port: 80 },
} as const;

/** Runs one SDK call, without retries. Throws StoreError. */
export async function callAzure<Output>(
  { container, credentials, send, origin }: ContainerAccess,
  call: Call<Output>,
  signal: AbortSignal,
): Promise<{ readonly output: Output; readonly httpResponse: StoreResponse }> {
  const sdk = await import('./azure-sdk.ts');
  let what = '';
  let httpResponse: StoreResponse | undefined;
  const sendRequest = async (ofSdk: WebResource): Promise<HttpOperationResponse> => {
    const request = requestOf(ofSdk, call);
    // Leave the query out of messages, because it may contain a SAS token.
    what = `${request.method} ${request.url.origin}${request.url.pathname}`;
    httpResponse = await send(request, signal);
    return responseOf(ofSdk, httpResponse, call);
  };
  const options = { ...CLIENT_SETTINGS, httpClient: { sendRequest } };
  const isSas = 'sasToken' in credentials;
  const client = isSas
    ? new sdk.ContainerClient(`${container}?${credentials.sasToken}`, undefined, options)
    : new sdk.ContainerClient(
        container.href,
        new sdk.StorageSharedKeyCredential(credentials.account, credentials.key),
        options,
      );
  try {
    const output = await call.run(client);
    if (!httpResponse) throw new Error('the call made no request');
    return { output, httpResponse };
  } catch (error) {
    if (error instanceof StoreError || !httpResponse) throw error;
    // Do not keep the SDK's error, even as a cause, because it contains the response and the signed request.
    throw azureError(what, httpResponse, origin, isSas);
  }
}

const requestOf = ({ method, url, headers, body }: WebResource, call: Call<unknown>): HttpRequest => ({
  method,
  url: new URL(url),
  headers: headers.toJson(),
  ...(body && { body: typeof body === 'string' ? Buffer.from(body) : body }),
  ...(call.body !== 'blob' && { progress: Number.POSITIVE_INFINITY }),
});

/**
 * Converts an HTTP response for the SDK. Only successful responses are passed on, so the SDK follows no
 * redirect, and only a listing keeps its body.
 */
async function responseOf(
  request: WebResource,
  httpResponse: StoreResponse,
  call: Call<unknown>,
): Promise<HttpOperationResponse> {
  const { status } = httpResponse;
  const { etag, 'x-ms-request-id': id } = httpResponse.headers;
  if (status !== call.status || !id || (call.body === 'blob' && !etag)) {
    await readAtMost(httpResponse.body, MAX_RESPONSE_BYTES);
    throw new Error('the request failed');
  }
  // Clone and empty the request's headers, because the SDK exports no constructor for headers.
  const headers = request.headers.clone();
  for (const name of headers.headerNames()) headers.remove(name);
  const response = { request, status, headers };
  if (call.body === 'blob') {
    // Give the SDK an empty body and let the caller read the real one. The SDK's stream would hide why a
    // download broke off.
    headers.set('etag', etag ?? '');
    headers.set('content-length', 0);
    return { ...response, readableStreamBody: Readable.from([]) };
  }
  const xml = await readAtMost(httpResponse.body, call.body ? MAX_PAGE_BYTES : MAX_RESPONSE_BYTES);
  if (!xml) throw new Error('the reply is too large');
  if (!call.body) return response;
  if (!isListing(xml)) throw new Error('the reply is no listing');
  headers.set('content-type', 'application/xml');
  // TextDecoder drops the byte order mark.
  return { ...response, bodyAsText: new TextDecoder().decode(xml) };
}

/**
 * True if the XML is a blob listing that is safe to parse. The SDK expands the entities of a DOCTYPE, and
 * takes kilobytes of heap even for an empty Blob element.
 */
function isListing(xml: Buffer): boolean {
  if (!xml.includes('<EnumerationResults') || xml.includes('<!') || !isCheapToParse(xml)) return false;
  const count = (pattern: RegExp): number => xml.toString('latin1').match(pattern)?.length ?? 0;
  return count(/<Blob\b/g) <= PAGE_SIZE && count(/</g) <= MAX_PAGE_TAGS;
}
