/**
 * Sends a request of the AWS SDK through our own HTTP client, so that the response is limited before the SDK
 * parses it.
 */
import { Readable } from 'node:stream';
import type { Send, StoreResponse } from './http-client.ts';
import { isCheapToParse, MAX_RESPONSE_BYTES, readAtMost } from './response-limits.ts';
import type { ErrorResponse } from './s3-errors.ts';
import { StoreError } from './store.ts';

/**
 * Fixed settings for every AWS client. The SDK would otherwise read them from the environment or ~/.aws, and
 * in the defaults mode `auto` it would query instance metadata.
 */
export const CLIENT_SETTINGS = {
  // This region is a placeholder that is used in no address or signature.
  region: 'us-east-1',
  defaultsMode: 'standard',
  useFipsEndpoint: false,
  useDualstackEndpoint: false,
  ignoreConfiguredEndpointUrls: true,
  // Turn off the SDK's retries. Those of retries.ts are limited by time instead of attempts, and also cover
  // an interrupted download.
  maxAttempts: 1,
  retryMode: 'standard',
} as const;

export interface SdkRequest {
  readonly method: string;
  readonly protocol: string;
  readonly hostname: string;
  readonly port?: number;
  readonly path: string;
  readonly query: Record<string, string>;
  readonly headers: Record<string, string>;
  readonly body?: string | Uint8Array;
}

interface SdkResponse {
  readonly statusCode: number;
  readonly headers: Record<string, string>;
  readonly body: Readable;
}

export interface ExpectedResponse {
  /** True if the body is an object's content, which is left unread for the caller to stream. */
  readonly isObject?: boolean;
  /** The root element that the response must have. The SDK would treat any other XML as an empty result. */
  readonly root?: string;
  /** The size limit of the response in bytes. The default is MAX_RESPONSE_BYTES. */
  readonly maxBytes?: number;
  /** The timeout in milliseconds for the response's headers, and again for its body. */
  readonly silence?: number;
}

export class AwsRequestHandler {
  readonly #send: Send;
  readonly #expected: ExpectedResponse;
  readonly #signal: AbortSignal;
  #status = 0;
  /** The request's method and URL, for error messages. */
  what = '';
  httpResponse: StoreResponse | undefined;

  constructor(send: Send, expected: ExpectedResponse, signal: AbortSignal) {
    this.#send = send;
    this.#expected = expected;
    this.#signal = signal;
  }

  /** Sends the request and checks the response. This implements the SDK's RequestHandler. */
  async handle(request: SdkRequest): Promise<{ response: SdkResponse }> {
    const { method, headers } = request;
    const { isObject, root, maxBytes = MAX_RESPONSE_BYTES, silence } = this.#expected;
    const url = urlOf(request);
    const body = typeof request.body === 'string' ? Buffer.from(request.body) : request.body;
    this.what = `${method} ${url.origin}${url.pathname}`;
    const limits = { ...(silence && { silence }), ...(!isObject && { progress: Number.POSITIVE_INFINITY }) };
    const httpResponse = await this.#send(
      { method, url, headers, ...(body && { body }), ...limits },
      this.#signal,
    );
    this.httpResponse = httpResponse;
    this.#status = httpResponse.status;
    const isSuccess = [200, 204, 206].includes(httpResponse.status);
    if (isSuccess && isObject) return this.#response([]);
    const xml = await readAtMost(httpResponse.body, isSuccess ? maxBytes : MAX_RESPONSE_BYTES);
    if (!xml || !isCheapToParse(xml)) throw new Error('the reply is beyond the limits');
    // A slow store sends status 200 first and may report an error in the body. The SDK misses that error if a
    // line break follows it.
    if (isSuccess && xml.includes('<Error>')) this.#status = 500;
    const isWanted = isSuccess && (!root || xml.includes(`<${root}`));
    if (this.#status < 300 && !isWanted) throw new Error('the reply is not to this request');
    return this.#response([xml]);
  }

  /**
   * Extracts the status, code and region from an SDK error, and drops its message, which quotes the response.
   * Rethrows an error that no response caused.
   */
  refusalOf(error: unknown): ErrorResponse {
    if (error instanceof StoreError || !this.httpResponse) throw error;
    const parsed = error as {
      Code?: unknown;
      Region?: unknown;
      Error?: { Code?: unknown };
      $metadata?: { httpStatusCode?: number };
    };
    return {
      // Prefer the SDK's status, because it turns a 200 with a truncated body into a 503.
      status: parsed.$metadata?.httpStatusCode ?? this.#status,
      code: parsed.Code ?? parsed.Error?.Code,
      region: parsed.Region ?? this.httpResponse.headers['x-amz-bucket-region'],
    };
  }

  #response(chunks: readonly Buffer[]): { response: SdkResponse } {
    // Pass on only the ETag. No other header is needed, and the SDK fails on one that it cannot parse.
    const etag = this.httpResponse?.headers.etag;
    return {
      response: { statusCode: this.#status, headers: etag ? { etag } : {}, body: Readable.from(chunks) },
    };
  }
}

function urlOf({ protocol, hostname, port, path, query }: SdkRequest): URL {
  const url = new URL(`${protocol}//${hostname}${port ? `:${port}` : ''}${path}`);
  url.search = Object.entries(query)
    .map(([name, value]) => `${name}=${encoded(value)}`)
    .join('&');
  return url;
}

/**
 * Percent-encodes a query value exactly as the signature does (RFC 3986). The signature is then valid whether
 * a server checks the raw URL or decodes it first.
 */
const encoded = (text: string): string =>
  encodeURIComponent(text).replace(/[!'()*]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`);
