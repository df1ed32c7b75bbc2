/** Runs the Jobs of the operator on this machine: their containers one after the other, with the commands and the environment of the manifest. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import type { JobSpec } from 'kubernetes-types/batch/v1.d.ts';
import type { Container } from 'kubernetes-types/core/v1.d.ts';
import type { Pod } from './pod.ts';

const PROGRAM = join(import.meta.dirname, '../../functions/backup/main.ts');

export type Environment = Readonly<Record<string, string>>;

/**
 * `pod` has the volume and the Secret. `secrets`: what the variables get that come from other Secrets, by their keys. `places`: what lies somewhere
 * else than in a cluster. Resolves with the termination message of the last container, and throws that of the one that failed.
 */
export async function runJob(
  pod: Pod,
  spec: JobSpec | undefined,
  secrets: Environment,
  places: Environment = {},
): Promise<string> {
  const { initContainers = [], containers } = spec?.template.spec ?? assert.fail('no pod');
  let said = '';
  for (const container of [...initContainers, ...containers]) {
    const env = { ...environmentOf(container, secrets), ...places };
    const [program, script = '', ...args] = container.command ?? assert.fail('no command');
    said = program === 'bash' ? await pod.finish(basename(script), env) : await ofOperator(pod, args, env);
  }
  return said;
}

const environmentOf = ({ env = [] }: Container, secrets: Environment): Environment =>
  Object.fromEntries(
    env.flatMap(({ name, value, valueFrom }): [string, string][] => {
      const key = valueFrom?.secretKeyRef?.key;
      const given = key === undefined ? value : secrets[key];
      return given === undefined ? [] : [[name, given]];
    }),
  );

/** The program `backup` as a process of its own. */
async function ofOperator(pod: Pod, args: readonly string[], env: Environment): Promise<string> {
  const at = (name: string) => join(pod.folder, name);
  const reported = at('termination-log');
  await writeFile(reported, '');
  const all = {
    PATH: process.env.PATH,
    VOLUME: at('volume'),
    CREDENTIALS: at('credentials'),
    TRUST: at('tls'),
    BACKUP_KEYS: at('keys'),
    TERMINATION_LOG: reported,
    PROGRESS_PORT: '0',
    PROGRESS_HOST: '127.0.0.1',
    ...env,
  };
  try {
    const { stdout, stderr } = await promisify(execFile)(
      process.execPath,
      [env.BACKUP_PROGRAM ?? PROGRAM, ...args],
      { env: all },
    );
    pod.log += stdout + stderr;
  } catch (cause) {
    throw new Error((await readFile(reported, 'utf8')) || String(cause), { cause });
  }
  return readFile(reported, 'utf8');
}
