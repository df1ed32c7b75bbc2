/**
 * Authenticates requests to the fake S3 server by their signature, and rejects others with the errors of S3.
 */

import { createHash, createHmac } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { S3Error } from './s3-error.ts';

export interface Key {
  readonly secretAccessKey: string;
  /** The session token of a role's temporary credentials, which also have an expiry time. */
  readonly sessionToken?: string;
  readonly expires?: Date;
}

export type Keys = ReadonlyMap<string, Key>;

/** Verifies a request's access key, region, session token and signature. Throws S3Error if one is invalid. */
export function authenticate(
  { method = '', url = '', headers }: IncomingMessage,
  keys: Keys,
  region: string,
): void {
  const { authorization = '' } = headers;
  const [, accessKeyId = '', theirs = '', signed = ''] =
    /Credential=([^/]*)\/\d+\/([^/]*)\/.*SignedHeaders=([^,]*)/.exec(authorization) ?? [];
  if (!accessKeyId) throw new S3Error(403, 'AccessDenied', 'Access Denied');
  const key = keys.get(accessKeyId);
  if (!key) {
    const message = 'The AWS Access Key Id you provided does not exist in our records.';
    throw new S3Error(403, 'InvalidAccessKeyId', message);
  }
  if (theirs !== region) {
    const message = `The authorization header is malformed; the region '${theirs}' is wrong; expecting '${region}'`;
    throw new S3Error(400, 'AuthorizationHeaderMalformed', message, { Region: region });
  }
  if (key.sessionToken !== headers['x-amz-security-token'])
    throw new S3Error(400, 'InvalidToken', 'The provided token is malformed or otherwise invalid.');
  if (key.expires && key.expires.getTime() < Date.now())
    throw new S3Error(400, 'ExpiredToken', 'The provided token has expired.');
  // Compute Signature Version 4 independently of the client's signer.
  const [path, search = ''] = url.split('?');
  const canonical = [
    method,
    path,
    search.split('&').sort().join('&'),
    ...signed.split(';').map((name) => `${name}:${headers[name]}`),
    '',
    signed,
    headers['x-amz-content-sha256'],
  ].join('\n');
  const time = String(headers['x-amz-date']);
  const scope = [time.slice(0, 8), region, 's3', 'aws4_request'];
  const text = [
    'AWS4-HMAC-SHA256',
    time,
    scope.join('/'),
    createHash('sha256').update(canonical).digest('hex'),
  ];
  const signature = [...scope, text.join('\n')].reduce(
    (secret, part) => createHmac('sha256', secret).update(part).digest(),
    Buffer.from(`AWS4${key.secretAccessKey}`),
  );
  if (!authorization.endsWith(`Signature=${signature.toString('hex')}`)) {
    const message = 'The request signature we calculated does not match the signature you provided.';
    throw new S3Error(403, 'SignatureDoesNotMatch', message);
  }
}
