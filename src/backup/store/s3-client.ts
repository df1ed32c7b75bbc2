/** Sends commands of the AWS SDK to one bucket. */
import { createHash } from 'node:crypto';
import type { S3Client } from '@aws-sdk/client-s3';
import {
  AwsRequestHandler,
  CLIENT_SETTINGS,
  type ExpectedResponse,
  type SdkRequest,
} from './aws-request-handler.ts';
import type { SettingsOrigin } from './error-advice.ts';
import type { Send, StoreResponse } from './http-client.ts';
import type { Credentials, Keys } from './s3-credentials.ts';
import { toStoreError } from './s3-errors.ts';

type Sdk = typeof import('./aws-sdk.ts');
/**
 * A function that creates an S3 command once the SDK is loaded. The type describes only enough of the command
 * to infer its output.
 */
export type Command<Output> = (sdk: Sdk) => {
  resolveMiddleware(...args: never[]): (args: never) => Promise<{ output: Output }>;
};

/**
 * A placeholder bucket name for every command; the real name is in the endpoint URL. Given a name such as
 * `a--x-s3`, the SDK would choose other hosts and signatures.
 */
export const BUCKET = { Bucket: 'bucket' } as const;

export interface BucketAccess {
  /**
   * The bucket's own address, with a slash at its end: `https://s3.example/backups/` or
   * `https://backups.s3.eu-central-1.amazonaws.com/`.
   */
  readonly bucket: URL;
  readonly region: string;
  readonly credentials: Credentials;
  readonly send: Send;
  readonly origin: SettingsOrigin;
}

export class BucketClient {
  readonly #access: BucketAccess;
  #current: { readonly keys: Keys; readonly client: S3Client } | undefined;

  constructor(access: BucketAccess) {
    this.#access = access;
  }

  /** Sends one command, without retries. Throws StoreError. */
  async send<Output>(
    command: Command<Output>,
    expected: ExpectedResponse,
    signal: AbortSignal,
  ): Promise<{ readonly output: Output; readonly httpResponse: StoreResponse }> {
    const { credentials, send, origin } = this.#access;
    const sdk = await import('./aws-sdk.ts');
    // Fetch the credentials here, because the SDK would fetch them without the abort signal.
    const keys = await credentials(signal);
    if (this.#current?.keys !== keys) this.#current = { keys, client: clientFor(sdk, keys, this.#access) };
    const exchange = new AwsRequestHandler(send, expected, signal);
    const options = { abortSignal: signal, exchange };
    try {
      const output = await this.#current.client.send(command(sdk) as never, options);
      return { output: output as Output, httpResponse: exchange.httpResponse as StoreResponse };
    } catch (error) {
      throw toStoreError(exchange.what, exchange.refusalOf(error), origin);
    }
  }
}

function clientFor(sdk: Sdk, keys: Keys, { bucket, region }: BucketAccess): S3Client {
  const signing = {
    name: 'sigv4',
    signingName: 's3',
    signingRegion: region,
    disableDoubleEncoding: true,
    properties: {},
  };
  const client = new sdk.S3Client({
    ...CLIENT_SETTINGS,
    credentials: { ...keys },
    endpointProvider: () => ({
      url: new URL(bucket.href.slice(0, -1)),
      properties: { authSchemes: [signing] },
    }),
    // Google Cloud Storage and other stores refuse the optional checksums.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
    expectContinueHeader: false,
    requestHandler: {
      handle: (request: SdkRequest, { exchange }: { exchange: AwsRequestHandler }) =>
        exchange.handle(request),
    },
  });
  client.middlewareStack.add(
    (next) => (args) => {
      useUnsignedPayload(args.request as SdkRequest);
      return next(args);
    },
    { step: 'build' },
  );
  return client;
}

/**
 * Adds Content-MD5 and turns off payload signing. The signed MD5 header already protects the body, which
 * saves a second hash, and buckets with Object Lock require the header.
 */
function useUnsignedPayload({ headers, query, body }: SdkRequest): void {
  if (body) headers['content-md5'] = createHash('md5').update(body).digest('base64');
  headers['x-amz-content-sha256'] = 'UNSIGNED-PAYLOAD';
  // The SDK adds this parameter, but no store needs it.
  delete query['x-id'];
}
