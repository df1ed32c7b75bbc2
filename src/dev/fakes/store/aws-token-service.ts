/**
 * A fake AWS Security Token Service, which issues temporary credentials for any ServiceAccount token. Like
 * the real AssumeRoleWithWebIdentity, it requires no signature.
 */

import type { Key } from './authenticate.ts';
import type { Reply } from './s3-bucket-operations.ts';
import { element, S3Error } from './s3-error.ts';

export class TokenService {
  readonly #keys: Map<string, Key>;
  readonly #seconds: number;
  #given = 0;

  /** Issued credentials are added to `keys`, and expire after `seconds`. */
  constructor(keys: Map<string, Key>, seconds: number) {
    this.#keys = keys;
    this.#seconds = seconds;
  }

  assume(form: URLSearchParams): Reply {
    if (form.get('Action') !== 'AssumeRoleWithWebIdentity' || !form.get('RoleArn'))
      throw new S3Error(400, 'InvalidAction', `Could not find operation ${form.get('Action')}`);
    if (!form.get('WebIdentityToken'))
      throw new S3Error(400, 'InvalidIdentityToken', 'No identity token was given');
    this.#given += 1;
    const id = `role-${this.#given}`;
    const expires = new Date(Date.now() + 1_000 * this.#seconds);
    const key = { secretAccessKey: `secret-of-${id}`, sessionToken: `token/of+${id}=`, expires };
    this.#keys.set(id, key);
    const credentials = element('Credentials', {
      AccessKeyId: id,
      SecretAccessKey: key.secretAccessKey,
      SessionToken: key.sessionToken,
      Expiration: expires.toISOString(),
    });
    const body = `<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleWithWebIdentityResult>${credentials}</AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`;
    return { status: 200, headers: { 'content-type': 'text/xml' }, body };
  }
}
