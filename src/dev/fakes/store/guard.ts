/** Lets in whoever signs with a key that the store knows, and says no in the words of S3. */
import type { IncomingMessage } from 'node:http';
import { AwsV4Signer } from 'aws4fetch';
import { Refusal } from './refusal.ts';

export interface Key {
  readonly secretAccessKey: string;
  /** Keys of a role have one, and end. */
  readonly sessionToken?: string;
  readonly expires?: Date;
}

export type Keys = ReadonlyMap<string, Key>;

/** Signs the request again with what we know, and compares. Throws Refusal. */
export async function admit(
  { method = '', url = '', headers }: IncomingMessage,
  keys: Keys,
  region: string,
): Promise<void> {
  const { authorization = '', host } = headers;
  const [, accessKeyId = '', theirs = '', signed = ''] =
    /Credential=([^/]*)\/\d+\/([^/]*)\/.*SignedHeaders=([^,]*)/.exec(authorization) ?? [];
  if (!accessKeyId) throw new Refusal(403, 'AccessDenied', 'Access Denied');
  const key = keys.get(accessKeyId);
  if (!key) {
    const message = 'The AWS Access Key Id you provided does not exist in our records.';
    throw new Refusal(403, 'InvalidAccessKeyId', message);
  }
  if (theirs !== region) {
    const message = `The authorization header is malformed; the region '${theirs}' is wrong; expecting '${region}'`;
    throw new Refusal(400, 'AuthorizationHeaderMalformed', message, { Region: region });
  }
  if (key.sessionToken !== headers['x-amz-security-token'])
    throw new Refusal(400, 'InvalidToken', 'The provided token is malformed or otherwise invalid.');
  if (key.expires && key.expires.getTime() < Date.now())
    throw new Refusal(400, 'ExpiredToken', 'The provided token has expired.');
  const signer = new AwsV4Signer({
    method,
    url: `http://${host}${url}`,
    headers: signed
      .split(';')
      .filter((name) => name !== 'host')
      .map((name) => [name, String(headers[name])]),
    accessKeyId,
    secretAccessKey: key.secretAccessKey,
    service: 's3',
    region,
    datetime: String(headers['x-amz-date']),
  });
  if ((await signer.authHeader()) !== authorization) {
    const message = 'The request signature we calculated does not match the signature you provided.';
    throw new Refusal(403, 'SignatureDoesNotMatch', message);
  }
}
