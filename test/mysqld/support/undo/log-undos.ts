/**
 * Runs the program of `backup undo-log` in the test's process, on one private server for any number of undos.
 */
import assert from 'node:assert/strict';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ConflictRow, UndoAnswer, UndoPlan, UndoResult } from '../../../../src/api/undo.ts';
import { readSettings } from '../../../../src/backup/job/settings.ts';
import type { Session } from '../../../../src/mysql/sql/session.ts';
import {
  type PrivateServer,
  withPrivateServer,
} from '../../../../src/private-server/control-temporary-mysqld.ts';
import { WORKSPACE } from '../../../../src/undo/base/workspace.ts';
import { answerUndo, conflictsFile } from '../../../../src/undo/exchange-files.ts';
import { startEmptyServer } from '../../../../src/undo/read-and-record.ts';
import { UndoRun } from '../../../../src/undo/run.ts';
import { signal } from '../defaults.ts';
import type { Pod } from '../pod.ts';
import { envOfUndo, type UndoOptions } from './job.ts';

export interface PlannedUndo {
  readonly plan: UndoPlan;
  /** Answers the plan, and resolves with the result. Call it before the next undo is planned. */
  confirm(answer?: Partial<UndoAnswer>): Promise<UndoResult>;
  conflicts(): Promise<ConflictRow[]>;
}

export class LogUndos implements AsyncDisposable {
  readonly #env: Record<string, string>;
  readonly #server: PrivateServer;
  readonly #stop: () => Promise<unknown>;
  #session: Session | undefined;
  /** Ends the last undo, if that is still waiting for an answer. */
  #dismiss = async (): Promise<unknown> => undefined;

  private constructor(env: Record<string, string>, server: PrivateServer, stop: () => Promise<unknown>) {
    [this.#env, this.#server, this.#stop] = [env, server, stop];
  }

  static async create(pod: Pod): Promise<LogUndos> {
    const at = (name: string) => join(pod.folder, name);
    const env = {
      ...{ CLUSTER_NAMESPACE: 'shop', CLUSTER_NAME: 'db' },
      ...{ VOLUME: at('volume'), RUN: at('run'), CREDENTIALS: at('credentials'), TRUST: at('tls') },
    };
    const [opened, done] = [Promise.withResolvers<PrivateServer>(), Promise.withResolvers<void>()];
    pod.start('serve.sh');
    const serving = withPrivateServer(env, signal, (server) => {
      opened.resolve(server);
      return done.promise;
    }).catch(opened.reject);
    const server = await opened.promise;
    await startEmptyServer({ settings: readSettings(env), say: () => undefined }, server);
    return new LogUndos(env, server, () => {
      done.resolve();
      return serving;
    });
  }

  /** Rejects with the error that the Job would print. */
  async plan(members: readonly Pod[], gtids: readonly string[], options: UndoOptions): Promise<PlannedUndo> {
    await this.#dismiss();
    const env = { ...this.#env, ...envOfUndo(members, gtids, options) };
    const answerFile = join(this.#env.VOLUME ?? '', 'job/undo-answer');
    for (const file of [answerFile, conflictsFile(env)]) await rm(file, { force: true });
    const planned = Promise.withResolvers<UndoPlan>();
    let result: UndoResult | undefined;
    const job = {
      settings: readSettings(env),
      store: undefined,
      clock: () => new Date(),
      say: () => undefined,
      signal,
    };
    const run = new UndoRun(env, job, (line) => {
      if ('plan' in line) planned.resolve(line.plan);
      if ('result' in line) result = line.result;
    });
    const ended = run.on(this.#startedServer(), 'log').finally(() => run.primary.close());
    ended.catch(planned.reject);
    // The program ends at an answer that it cannot parse, without any change.
    this.#dismiss = () => writeFile(answerFile, '').then(() => ended.catch(() => undefined));
    return {
      plan: await planned.promise,
      confirm: async (answer = {}) => {
        await answerUndo(env, JSON.stringify(answer));
        await ended;
        return result ?? assert.fail('the plan has no work');
      },
      conflicts: async () =>
        ((await readFile(conflictsFile(env), 'utf8')).match(/.+/g) ?? []).map((line) => JSON.parse(line)),
    };
  }

  /** Returns a handle on the server, for which initializing and starting it only empties it. */
  #startedServer(): PrivateServer {
    const server = this.#server;
    const nothing = async () => undefined;
    const connect = async () => {
      this.#session?.close();
      this.#session = await server.connect();
      await this.#session.query('SET GLOBAL read_only = OFF');
      await this.#session.query(`DROP DATABASE IF EXISTS ${WORKSPACE}`);
      return this.#session;
    };
    const [version, loadTimeZones] = [() => server.version(), () => server.loadTimeZones()];
    return { version, loadTimeZones, create: nothing, start: nothing, connect } as unknown as PrivateServer;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#dismiss();
    this.#session?.close();
    await this.#stop();
  }
}
