/** Runs the Job of `kubectl mysql undo` against real servers, and answers it as the plugin does. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { ConflictRow, UndoAnswer, UndoPlan, UndoResult, UndoTable } from '../../../../src/api/undo.ts';
import { scratchVolume } from '../../../../src/controller/desired/job-scratch-volume.ts';
import { jobTemplate } from '../../../../src/controller/desired/job-template.ts';
import { programPath } from '../../../../src/dev/paths.ts';
import { formatGtidSet, parseGtidSet } from '../../../../src/mysql/gtid.ts';
import { NODE_OPTIONS } from '../../../../src/plugin/job/manifest.ts';
import { eventually } from '../../../support/eventually.ts';
import { aMysql } from '../../../support/settings.ts';
import type { Bucket } from '../bucket.ts';
import { programOf, runJob } from '../job.ts';
import { type Pod, removeFolder } from '../pod.ts';

export interface UndoOptions {
  readonly excluded?: readonly UndoTable[];
  /** The command of the Job, by default the one that restores. */
  readonly run?: 'undo' | 'undo-log';
  readonly env?: Readonly<Record<string, string>>;
}

export const envOfUndo = (
  members: readonly Pod[],
  gtids: readonly string[],
  { excluded = [], env }: UndoOptions,
) => ({
  DONORS: members.map(({ port }) => `127.0.0.1:${port}`).join(),
  UNDO_REQUEST: JSON.stringify({ gtids: formatGtidSet(parseGtidSet(gtids.join())), excluded }),
  ...env,
});

export class UndoJob implements AsyncDisposable {
  readonly pod: Pod;
  readonly #ended: Promise<unknown>;

  private constructor(pod: Pod, ended: Promise<unknown>) {
    this.pod = pod;
    this.#ended = ended;
  }

  static async start(
    bucket: Bucket,
    members: readonly Pod[],
    gtids: readonly string[],
    options: UndoOptions = {},
  ) {
    const { spec } = jobTemplate(
      {
        mysql: aMysql(),
        kind: 'undo',
        image: 'operator:1',
        steps: [
          {
            name: 'undo',
            of: 'operator',
            run: options.run ?? 'undo',
            withServer: true,
            env: [{ name: 'NODE_OPTIONS', value: NODE_OPTIONS }],
          },
        ],
        data: scratchVolume(aMysql(), '1Gi'),
        store: { bucket: 'backups', endpoint: bucket.fake.url, credentialsSecret: 's3' },
        encryptionSecret: undefined,
      },
      0,
    );
    const pod = await bucket.volume();
    const places = envOfUndo(members, gtids, options);
    return new UndoJob(
      pod,
      runJob(pod, spec, bucket.fake.env, places).catch(() => undefined),
    );
  }

  /**
   * Waits for a line with this key, and returns its value. Throws the Job's error if it prints one instead.
   */
  async line<Value>(
    key: string,
    isIt: (value: Value) => boolean = () => true,
    seconds = 180,
  ): Promise<Value> {
    const found = await eventually(`the undo prints ${key}`, seconds, async () =>
      (this.pod.log.match(/^\{".*\}$/gm) ?? [])
        .map((line) => JSON.parse(line))
        .find((line) => (key in line && isIt(line[key])) || 'error' in line),
    ).catch((cause: unknown) => assert.fail(`${cause}\n${this.pod.log}`));
    if (!(key in found)) throw Object.assign(new Error(found.error), found, { log: this.pod.log });
    return found[key];
  }

  plan(seconds?: number): Promise<UndoPlan> {
    return this.line('plan', undefined, seconds);
  }

  async answer(answer: Partial<UndoAnswer> = {}): Promise<void> {
    await this.plan();
    await this.#run('undo-answer', JSON.stringify(answer));
  }

  /** Answers the plan, and waits for the result. */
  async confirm(answer: Partial<UndoAnswer> = {}, seconds?: number): Promise<UndoResult> {
    await this.answer(answer);
    return this.line('result', undefined, seconds);
  }

  async conflicts(): Promise<ConflictRow[]> {
    return ((await this.#run('undo-conflicts')).match(/.+/g) ?? []).map((line) => JSON.parse(line));
  }

  async #run(...args: string[]): Promise<string> {
    const env = { VOLUME: join(this.pod.folder, 'volume') };
    return (
      await promisify(execFile)(process.execPath, [programPath('backup'), ...args], {
        env,
        maxBuffer: 2 ** 28,
      })
    ).stdout;
  }

  /** Kills the Job's containers, as an eviction does, and removes its volume. */
  async [Symbol.asyncDispose](): Promise<void> {
    programOf(this.pod)?.kill('SIGKILL');
    await this.pod.kill();
    await this.#ended;
    await removeFolder(this.pod.folder);
  }
}
