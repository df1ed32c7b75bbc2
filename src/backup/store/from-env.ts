/** The store that an environment describes: that of a Job's pod, or one that was put together from a Mysql. */
import { existsSync, readFileSync } from 'node:fs';
import { type Credentials, roleCredentials } from './credentials.ts';
import type { Origin } from './origin.ts';
import { S3Store } from './s3.ts';
import { type Send, sender } from './sender.ts';
import { type Store, StoreError } from './store.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Where a Secret with the key ca.crt is mounted, if there is one. */
const CA_FILE = '/etc/store-ca/ca.crt';
const GIVE_UP_AFTER_SECONDS = 120;
const PART = 16 * 1024 * 1024;

export interface StoreDetails {
  /** Certificates in PEM, trusted beside those that Node trusts. Default: those of the mounted Secret. */
  readonly ca?: string | undefined;
  /** The role is not that of whoever chose `ca`, so `ca` does not vouch for STS. */
  readonly isRoleShared?: boolean;
  /** Bytes of a part of an upload: 5 MiB at least. Default: 16 MiB. */
  readonly part?: number;
  /** Parts in memory. With two, which is the default, the next one is filled while one is sent. */
  readonly buffers?: 1 | 2;
}

/** Throws a StoreError that names the variable and the field that it comes from. */
export function storeFrom(
  env: Environment,
  { ca, isRoleShared, part = PART, buffers = 2 }: StoreDetails = {},
): Store {
  const origin: Origin = { field: env.STORE_FIELD || 'spec.backup.store', secret: env.CREDENTIALS_SECRET };
  const region = regionOf(env, origin);
  const caFile = env.STORE_CA || CA_FILE;
  const send = sender({
    ca: ca ?? (existsSync(caFile) ? readFileSync(caFile, 'utf8') : undefined),
    origin,
  });
  const toSts = isRoleShared
    ? sender({ origin, toTrust: 'Give the archiver its CA in NODE_EXTRA_CA_CERTS' })
    : send;
  return new S3Store({
    bucket: bucketAddress(env, region, origin),
    prefix: prefixOf(env.STORE_PREFIX ?? '', origin),
    region,
    credentials: credentialsFrom(env, region, toSts, origin),
    send,
    origin,
    giveUpAfter: 1_000 * Number(env.STORE_RETRY_SECONDS || GIVE_UP_AFTER_SECONDS),
    part,
    buffers,
  });
}

/** With an endpoint, the bucket is in the path, which every store understands. Amazon wants it in the host's name. */
export function bucketAddress(env: Environment, region: string, { field }: Origin): URL {
  const bucket = env.STORE_BUCKET;
  if (!bucket || /[^\w.-]/.test(bucket))
    throw wrong(`STORE_BUCKET is "${bucket ?? ''}", which is not a valid bucket name: set ${field}.bucket`);
  if (env.STORE_ENDPOINT) {
    const endpoint = URL.parse(env.STORE_ENDPOINT);
    if (!endpoint || !['http:', 'https:'].includes(endpoint.protocol))
      throw wrong(
        `STORE_ENDPOINT is "${env.STORE_ENDPOINT}", but must begin with https:// or http://: correct ${field}.endpoint`,
      );
    return new URL(`${endpoint.pathname.replace(/\/$/, '')}/${bucket}/`, endpoint);
  }
  const amazon = `s3.${region}.${domainOf(region)}`;
  // Amazon's certificate covers one more label only
  return new URL(bucket.includes('.') ? `https://${amazon}/${bucket}/` : `https://${bucket}.${amazon}/`);
}

/** It becomes a part of host names. */
function regionOf({ AWS_REGION: region }: Environment, { field }: Origin): string {
  if (region && /[^\w-]/.test(region))
    throw wrong(
      `AWS_REGION is ${JSON.stringify(region)}, but may have only letters, digits, - and _: correct ${field}.region`,
    );
  return region || 'us-east-1';
}

export const stsAddress = (region: string): string => `https://sts.${region}.${domainOf(region)}/`;

const domainOf = (region: string): string =>
  region.startsWith('cn-') ? 'amazonaws.com.cn' : 'amazonaws.com';

function prefixOf(prefix: string, { field }: Origin): string {
  const names = prefix.split('/').filter(Boolean);
  // an address would swallow them
  if (names.some((name) => name === '.' || name === '..'))
    throw wrong(
      `STORE_PREFIX is "${prefix}", but must not have . or .. as a folder: correct ${field}.prefix`,
    );
  return names.map((name) => `${name}/`).join('');
}

function credentialsFrom(env: Environment, region: string, send: Send, origin: Origin): Credentials {
  const {
    AWS_ACCESS_KEY_ID: accessKeyId,
    AWS_SECRET_ACCESS_KEY: secretAccessKey,
    AWS_SESSION_TOKEN: sessionToken,
    AWS_ROLE_ARN: arn,
    AWS_WEB_IDENTITY_TOKEN_FILE: tokenFile,
    AWS_STS_ENDPOINT: sts = stsAddress(region),
  } = env;
  if (accessKeyId && secretAccessKey) {
    const keys = { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) };
    return async () => keys;
  }
  if (arn && tokenFile && !accessKeyId && !secretAccessKey)
    return roleCredentials({ arn, tokenFile, sts: new URL(sts) }, send, origin);
  const missing = accessKeyId ? 'AWS_SECRET_ACCESS_KEY' : 'AWS_ACCESS_KEY_ID';
  // a container cannot tell a Secret that is missing from one without these keys
  if (origin.secret && !accessKeyId && !secretAccessKey)
    throw wrong(
      `the Secret ${origin.secret} does not exist, or has neither AWS_ACCESS_KEY_ID nor AWS_SECRET_ACCESS_KEY: ` +
        `make it in the namespace of the Mysql, or correct ${origin.field}.credentialsSecret`,
    );
  throw wrong(
    origin.secret
      ? `${missing} is missing: add this key to the Secret ${origin.secret}, which ${origin.field}.credentialsSecret names`
      : `${missing} is missing: name a Secret with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in ` +
          `${origin.field}.credentialsSecret, or give the pod's service account an IAM role`,
  );
}

const wrong = (message: string): StoreError => new StoreError('refused', message);
