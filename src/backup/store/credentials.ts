/** Who we are to the store: keys that somebody gave us, or those of a role that the pod's service account may take. */
import { readFile } from 'node:fs/promises';
import { readText, toStoreError } from './answer.ts';
import type { Origin } from './origin.ts';
import type { Send } from './sender.ts';
import { textOf } from './xml.ts';

export interface Keys {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

/** Called for every request, because the keys of a role change. Throws StoreError. */
export type Credentials = (signal: AbortSignal) => Promise<Keys>;

export interface Role {
  readonly arn: string;
  /** The file with the service account's token. The kubelet renews it. */
  readonly tokenFile: string;
  /** Security Token Service. */
  readonly sts: URL;
}

/** Keys are renewed so many milliseconds before they expire: a long request still needs them. */
const MARGIN = 5 * 60_000;

/** The keys of a role, by AssumeRoleWithWebIdentity of STS. */
export function roleCredentials({ arn, tokenFile, sts }: Role, send: Send, origin: Origin): Credentials {
  let known: { readonly keys: Keys; readonly expires: number } | undefined;
  return async (signal) => {
    if (known && known.expires - MARGIN > Date.now()) return known.keys;
    const body = new URLSearchParams({
      Action: 'AssumeRoleWithWebIdentity',
      Version: '2011-06-15',
      RoleArn: arn,
      RoleSessionName: 'mysql-operator',
      WebIdentityToken: (await readFile(tokenFile, 'utf8')).trim(),
    });
    const answer = await send(
      {
        method: 'POST',
        url: sts,
        headers: { 'content-type': 'application/x-www-form-urlencoded' },
        body: Buffer.from(body.toString()),
      },
      signal,
    );
    const text = await readText(answer);
    const [accessKeyId, secretAccessKey, sessionToken, expiration] = [
      'AccessKeyId',
      'SecretAccessKey',
      'SessionToken',
      'Expiration',
    ].map((name) => textOf(text, name));
    if (answer.status !== 200 || !accessKeyId || !secretAccessKey || !sessionToken || !expiration)
      throw toStoreError(`assume the role ${arn} at ${sts.origin}`, answer, text, origin);
    known = { keys: { accessKeyId, secretAccessKey, sessionToken }, expires: Date.parse(expiration) };
    return known.keys;
  };
}
