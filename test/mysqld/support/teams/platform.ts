/**
 * Runs all of `npm start` in this process with real servers, and exposes the Kubernetes API, SQL and buckets.
 */
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { CronJob } from 'kubernetes-types/batch/v1.d.ts';
import type { PersistentVolumeClaim, Pod, Secret } from 'kubernetes-types/core/v1.d.ts';
import { type Connection, createConnection } from 'mysql2/promise';
import { currentReadyCondition, type MysqlDatabase } from '../../../../src/api/database.ts';
import type { Mysql } from '../../../../src/api/mysql.ts';
import { API_VERSION, type MysqlRef } from '../../../../src/api/object-names-labels-and-ports.ts';
import { textIn } from '../../../../src/api/secret-keys-and-values.ts';
import type { ReconcileResult } from '../../../../src/controller/result.ts';
import type { JsonObject } from '../../../../src/dev/fakes/kubernetes/index.ts';
import type { BlobStorage } from '../../../../src/dev/fakes/store/index.ts';
import { Printer } from '../../../../src/dev/local/output/printer.ts';
import type { Embedded } from '../../../../src/dev/local/start-embedded-operator.ts';
import { cloudEventPoster, type Post } from '../../../../src/runtime/event/post.ts';
import { NOTIFICATION } from '../../../../src/runtime/event/route-to-mysql.ts';
import { eventually } from '../../../support/eventually.ts';
import { ROOT } from '../../../support/run-files.ts';
import { INSTALLED } from '../installation.ts';
import { connectAs } from '../pod.ts';
import type { Rows } from '../site.ts';

interface Kinds {
  readonly Mysql: Mysql;
  readonly MysqlDatabase: MysqlDatabase;
  readonly Secret: Secret;
  readonly Pod: Pod;
  readonly PersistentVolumeClaim: PersistentVolumeClaim;
  readonly CronJob: CronJob;
}

const API_VERSIONS: Partial<Record<keyof Kinds, string>> = {
  Mysql: API_VERSION,
  MysqlDatabase: API_VERSION,
  CronJob: 'batch/v1',
};

/** Returns true if a reconcile asks for no further one, so that the status is final. */
export const isDone = ({ again, failure }: ReconcileResult): boolean =>
  !again && failure?.name !== 'Retryable';

const isIdle = (result: ReconcileResult): boolean => isDone(result) && result.writes === 0;

/**
 * How long `settle` waits for the operator's own next reconcile before it sends another event. Earlier events
 * would only cost CPU time: their reconciles use cached objects, and so always ask for a further one.
 */
const SILENCE_MS = 2_000;

/** Records each Mysql's reconcile results and client port, instead of printing them. */
class Recorder extends Printer {
  readonly reconciles = new Map<string, ReconcileResult[]>();
  readonly ports = new Map<string, number>();

  override reconcile({ name }: MysqlRef, result: ReconcileResult): void {
    this.reconciles.get(name)?.push(result);
  }

  override client(key: string, _program: string, port: number): void {
    this.ports.set(key.replace('default/', ''), port);
  }
}

/** The running operator and its cluster. Every Mysql must be in the namespace `default`, with one member. */
export class Platform implements AsyncDisposable {
  readonly #embedded: Embedded;
  readonly #recorder: Recorder;
  readonly #post: Post;
  readonly #roots = new Map<string, Connection>();

  private constructor(embedded: Embedded, recorder: Recorder) {
    [this.#embedded, this.#recorder] = [embedded, recorder];
    const sink = new URL(embedded.sink);
    this.#post = cloudEventPoster({
      sink,
      type: NOTIFICATION,
      from: 'test',
      clock: () => new Date(),
      tries: 1,
    });
  }

  /** Starts the operator from the checkout at `root`. */
  static async create(root = ROOT): Promise<Platform> {
    const load = (file: string) => import(pathToFileURL(join(root, `src/dev/local/${file}.ts`)).href);
    const [{ startEmbedded }, { parseOptions }] = [
      await load('start-embedded-operator'),
      await load('options'),
    ];
    const recorder = new Recorder('json', () => undefined);
    const options = [
      '--no-sample',
      '--port=0',
      '--page-port=0',
      `--mysqld=${dirname(INSTALLED?.mysqld ?? '')}`,
    ];
    return new Platform(await startEmbedded(parseOptions(options), recorder), recorder);
  }

  get kubeconfig(): string {
    return this.#embedded.kubeconfig;
  }

  /** Calls `listener` after every write of an object of this kind. */
  onWrite<K extends keyof Kinds>(kind: K, listener: (object: Kinds[K]) => void): void {
    this.#api.onChange(({ type, stored: { object } }) => {
      if (type !== 'DELETED' && object.kind === kind) listener(object as unknown as Kinds[K]);
    });
  }

  apply(manifest: object): void {
    this.#embedded.cluster.applyYaml(JSON.stringify(manifest));
  }

  setSecret(name: string, stringData: object): void {
    this.apply({ apiVersion: 'v1', kind: 'Secret', metadata: { namespace: 'default', name }, stringData });
  }

  /** Changes some keys of a Secret, and keeps the others. */
  patchSecret(name: string, stringData: Readonly<Record<string, string>>): void {
    this.#api.patch(
      this.#kindOf('Secret'),
      'default',
      name,
      'merge',
      { stringData },
      { manager: 'kubectl-patch' },
    );
  }

  find<K extends keyof Kinds>(kind: K, name: string, namespace = 'default'): Kinds[K] | undefined {
    return this.#api.find(this.#kindOf(kind), namespace, name) as Kinds[K] | undefined;
  }

  list<K extends keyof Kinds>(kind: K): readonly Kinds[K][] {
    return this.#api.list(this.#kindOf(kind)) as unknown as Kinds[K][];
  }

  patch(name: string, patch: JsonObject): void {
    this.#api.patch(this.#kindOf('Mysql'), 'default', name, 'merge', patch, { manager: 'kubectl-patch' });
  }

  delete({ kind, metadata: { namespace, name } }: Mysql | MysqlDatabase): void {
    this.#api.delete(this.#kindOf(kind), namespace, name);
    if (kind !== 'Mysql') return;
    this.#roots.get(name)?.destroy();
    this.#roots.delete(name);
  }

  /** Deletes the volume of a Mysql's only member. */
  deleteVolume(name: string): void {
    const claim = this.list('PersistentVolumeClaim').find(({ metadata }) =>
      metadata?.name?.endsWith(`-${name}-0`),
    );
    if (claim) this.#api.delete(this.#kindOf('PersistentVolumeClaim'), 'default', `${claim.metadata?.name}`);
  }

  loseStatus({ kind, metadata: { namespace, name } }: Mysql | MysqlDatabase): void {
    const options = { manager: 'kubectl-patch', subresource: 'status' } as const;
    this.#api.patch(
      this.#kindOf(kind),
      namespace,
      name,
      'json',
      [{ op: 'replace', path: '/status', value: {} }],
      options,
    );
    assert.equal(this.find(kind, name, namespace)?.status?.conditions, undefined);
  }

  /**
   * Waits for a reconcile that begins after this call, and whose result is final. By default, that is one
   * that has found nothing to do.
   */
  async settle(name: string, isFinal = isIdle): Promise<void> {
    const results: ReconcileResult[] = [];
    this.#recorder.reconciles.set(name, results);
    let [seen, eventDueAt] = [0, 0];
    const hasSettled = async () => {
      if (performance.now() >= eventDueAt) {
        await this.#post({ namespace: 'default', name }, AbortSignal.timeout(20_000));
        eventDueAt = performance.now() + SILENCE_MS;
      }
      const last = results.at(-1);
      if (last && results.length > seen) eventDueAt = isIdle(last) ? 0 : performance.now() + SILENCE_MS;
      seen = results.length;
      // Wait for at least two reconciles, because the first may have started before the caller's change.
      if (last && seen > 1) {
        assert.match(`${last.state}: ${last.message}`, /^(Healthy|Following|ReadOnly):/);
        if (isFinal(last) && this.#hasAnswered(name)) return true;
      }
      return assert.fail(`${name} does not settle: ${JSON.stringify(last)}`);
    };
    await eventually(`${name} settles`, 180, hasSettled, { pauseMs: () => 50 });
  }

  /** Sends one event, waits until the reconciler has nothing left to do, and returns the number of writes. */
  async reconcile(name: string): Promise<number> {
    const results: ReconcileResult[] = [];
    this.#recorder.reconciles.set(name, results);
    await this.#post({ namespace: 'default', name }, AbortSignal.timeout(60_000));
    await eventually(`${name} is reconciled`, 180, async () => results.some(isDone), { pauseMs: () => 1 });
    return results.reduce((sum, { writes }) => sum + writes, 0);
  }

  /** Calls the archiver as the primary's agent does, and waits until it has uploaded every transaction. */
  async archive(name: string): Promise<void> {
    const { agents } = this.#embedded.cluster;
    await eventually(
      `the binary log of ${name} is archived`,
      60,
      async () => (await agents.sinks?.archiver({ namespace: 'default', name })) === 204,
    );
  }

  bucket(name: string): BlobStorage {
    return this.#embedded.cluster.buckets.find(name) ?? assert.fail(name);
  }

  port(name: string): Promise<number> {
    return eventually(`the port of ${name}`, 30, async () => this.#recorder.ports.get(name) ?? false);
  }

  async connect(name: string, user: string, password: string): Promise<Connection> {
    return connectAs(user, password, await this.port(name), 30_000);
  }

  /** Logs in without TLS, whose handshake is most of the cost of a short session. */
  async connectWithoutTls(name: string, user: string, password: string): Promise<Connection> {
    const address = { host: '127.0.0.1', port: await this.port(name), connectTimeout: 30_000 };
    const session = await createConnection({
      ...address,
      user,
      password,
      allowPublicKeyRetrieval: true,
      maxPreparedStatements: 16,
    });
    return session.on('error', () => undefined);
  }

  /** Runs a statement as root on the Mysql with this name. */
  async sql(name: string, statement: string): Promise<Rows> {
    const password = textIn(this.find('Secret', `${name}-credentials`), 'root-password');
    const root =
      this.#roots.get(name) ??
      (await eventually('the Service has an endpoint', 30, () => this.connect(name, 'root', password)));
    this.#roots.set(name, root);
    return (await root.query(statement))[0] as Rows;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const root of this.#roots.values()) root.destroy();
    await this.#embedded[Symbol.asyncDispose]();
  }

  #hasAnswered(name: string): boolean {
    return this.list('MysqlDatabase').every(
      (one) => one.spec.mysql.name !== name || currentReadyCondition(one),
    );
  }

  get #api() {
    return this.#embedded.cluster.api;
  }

  #kindOf(kind: keyof Kinds) {
    return this.#api.kindOf(API_VERSIONS[kind] ?? 'v1', kind);
  }
}
