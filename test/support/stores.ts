/** The two stores that the contract runs on: the fake, and versitygw, a real S3 server over a folder, which `VERSITYGW` names. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { AwsClient } from 'aws4fetch';
import { freePorts } from '../../src/dev/fakes/processes/index.ts';
import { serveStore } from '../../src/dev/fakes/store/index.ts';
import { eventually } from './eventually.ts';
import { requires } from './requires.ts';

export interface StoreServer extends AsyncDisposable {
  /** The environment that leads a client to it. */
  readonly env: Readonly<Record<string, string>>;
}

const { VERSITYGW = 'versitygw' } = process.env;
/** For `skip`. */
export const noVersitygw: string | false = requires(VERSITYGW, '--version');

export const fake = (): Promise<StoreServer> => serveStore();

export async function versitygw(): Promise<StoreServer> {
  const folder = await mkdtemp(join(tmpdir(), 'versitygw-'));
  const [port = assert.fail()] = await freePorts(1);
  const options = ['--access', 'key', '--secret', 'secret', '--port', `127.0.0.1:${port}`];
  const server = spawn(VERSITYGW, [...options, 'posix', folder], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const env = {
    STORE_ENDPOINT: `http://127.0.0.1:${port}`,
    STORE_BUCKET: 'backups',
    AWS_REGION: 'us-east-1',
    AWS_ACCESS_KEY_ID: 'key',
    AWS_SECRET_ACCESS_KEY: 'secret',
  };
  await eventually('versitygw makes a bucket', 20, async () => (await raw(env, 'PUT')).ok);
  return {
    env,
    [Symbol.asyncDispose]: async () => {
      const ended = once(server, 'exit');
      server.kill('SIGKILL');
      await ended;
      await rm(folder, { recursive: true });
    },
  };
}

/** How many uploads were begun and neither finished nor given up. */
export async function unfinished({ env }: StoreServer): Promise<number> {
  const text = await (await raw(env, 'GET', '?uploads')).text();
  assert.match(text, /<ListMultipartUploadsResult/);
  return text.split('<Upload>').length - 1;
}

/** Begins an upload of that key and leaves it. */
export async function leaveUpload({ env }: StoreServer, key: string): Promise<void> {
  assert.equal((await raw(env, 'POST', `/${key}?uploads=`)).status, 200);
}

const raw = (env: StoreServer['env'], method: string, rest = ''): Promise<Response> =>
  new AwsClient({
    accessKeyId: env.AWS_ACCESS_KEY_ID ?? '',
    secretAccessKey: env.AWS_SECRET_ACCESS_KEY ?? '',
    service: 's3',
    region: env.AWS_REGION ?? '',
    retries: 0,
  }).fetch(`${env.STORE_ENDPOINT}/${env.STORE_BUCKET}${rest}`, { method });
