/**
 * Runs `npm start` as one Kubernetes cluster with the whole operator and real servers, and drives it as a
 * user does.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import type { Secret } from 'kubernetes-types/core/v1.d.ts';
import { conditionOf, type Mysql, type MysqlSpec } from '../../../src/api/mysql.ts';
import { API_VERSION, KIND, LABEL } from '../../../src/api/object-names-labels-and-ports.ts';
import { KubernetesClient } from '../../../src/kubernetes/client.ts';
import { type Send, sender } from '../../../src/kubernetes/request.ts';
import { eventually } from '../../support/eventually.ts';
import { type PluginRun, runPlugin } from '../../support/plugin.ts';
import { requires } from '../../support/requires.ts';
import { noMysqld, without } from './installation.ts';
import { sqlThrough } from './pod.ts';
import { Start } from './start.ts';

export const noSite: string | false =
  noMysqld || without('followers', '8.0.27') || requires('kubectl', 'version', '--client');

export type Rows = Record<string, unknown>[];

const MYSQLS = `/apis/${API_VERSION}/namespaces/default/mysqls`;
/** The requests of `kubectl apply --server-side --force-conflicts` and `kubectl patch --type=merge`. */
const APPLY = {
  contentType: 'application/apply-patch+yaml',
  query: { fieldManager: 'kubectl', fieldValidation: 'Strict', force: 'true' },
};
const MERGE = { contentType: 'application/merge-patch+json', query: { fieldManager: 'kubectl-patch' } };

export class Site implements AsyncDisposable {
  readonly #start: Start;
  readonly kubeconfig: string;
  readonly #send: Send;
  readonly #client: KubernetesClient;

  private constructor(start: Start, kubeconfig: string, send: Send) {
    [this.#start, this.kubeconfig, this.#send] = [start, kubeconfig, send];
    this.#client = new KubernetesClient({ send, clock: () => new Date(), instance: 'test' });
  }

  static async create(...options: string[]): Promise<Site> {
    const start = new Start('--no-sample', ...options);
    const kubeconfig = String((await start.reported('kubeconfig')).kubeconfig);
    // Read the address directly, because the official client takes half a second to load.
    const server = /server: (.+)/.exec(await readFile(kubeconfig, 'utf8'))?.[1] ?? assert.fail(kubeconfig);
    return new Site(start, kubeconfig, sender({ server: new URL(server), options: async () => ({}) }));
  }

  /** Everything that the operator has printed: events, reconciles and their failures. */
  get output(): string {
    return JSON.stringify(this.#start.lines);
  }

  async kubectl(args: readonly string[], input = ''): Promise<string> {
    const run = promisify(execFile)('kubectl', [`--kubeconfig=${this.kubeconfig}`, ...args], {
      maxBuffer: 2 ** 26,
    });
    run.child.stdin?.on('error', () => undefined).end(input);
    return (await run).stdout;
  }

  plugin(...args: string[]): PluginRun {
    return runPlugin([`--kubeconfig=${this.kubeconfig}`, ...args], '');
  }

  async apply(name: string, spec: Partial<MysqlSpec>): Promise<void> {
    await this.#patch(`${MYSQLS}/${name}`, APPLY, {
      apiVersion: API_VERSION,
      kind: KIND,
      metadata: { name },
      spec: { size: 3, image: 'mysql', ...spec },
    });
  }

  async setSecret(name: string, stringData: Readonly<Record<string, string>>): Promise<void> {
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name }, stringData };
    await this.#patch(`/api/v1/namespaces/default/secrets/${name}`, APPLY, secret);
  }

  async put(...items: object[]): Promise<void> {
    for (const item of items)
      await this.kubectl(['apply', '--server-side', '--force-conflicts', '-f', '-'], JSON.stringify(item));
  }

  async patch(name: string, spec: object): Promise<void> {
    await this.#patch(`${MYSQLS}/${name}`, MERGE, { spec });
  }

  /** Sends the request that kubectl would send, which saves a process for the most frequent changes. */
  async #patch(path: string, kind: typeof APPLY | typeof MERGE, body: object): Promise<void> {
    await this.#send({ method: 'PATCH', path, body, ...kind }, AbortSignal.timeout(60_000));
  }

  /** Deletes a Mysql with its pods and volumes. Its credentials Secret is retained. */
  async remove(name: string): Promise<void> {
    await this.kubectl(['delete', 'mysql', name]);
    await this.kubectl(['delete', 'pod,pvc', '-l', `${LABEL.cluster}=${name}`, '--force']);
  }

  async mysql(name: string): Promise<Mysql> {
    return (
      (await this.#client.get('Mysql', 'default', name, AbortSignal.timeout(10_000))) ?? assert.fail(name)
    );
  }

  async secret(name: string, key: string): Promise<string> {
    const secret: Secret | undefined = await this.#client.get(
      'Secret',
      'default',
      name,
      AbortSignal.timeout(10_000),
    );
    return Buffer.from(secret?.data?.[key] ?? assert.fail(key), 'base64').toString();
  }

  /** Waits until the Ready condition for the latest spec has the reason `state` and a matching message. */
  async until(name: string, state: string, message = /./, seconds = 90): Promise<Mysql> {
    let last = '';
    return eventually(state, seconds, async () => {
      const mysql = await this.mysql(name);
      const ready = conditionOf(mysql.status, 'Ready');
      last = `${ready?.reason}: ${ready?.message}`;
      const isCurrent = mysql.status?.observedGeneration === mysql.metadata.generation;
      return isCurrent && ready?.reason === state && message.test(ready.message) && mysql;
    }).catch(async (cause: unknown) => {
      throw new Error(`${name} is not ${state} ${message}, but ${last}\n${await this.#logs()}`, { cause });
    });
  }

  async #logs(): Promise<string> {
    const pods = (await this.kubectl(['get', 'pods', '-o', 'name'])).split('\n').filter(Boolean);
    const logs = pods.map(async (pod) => {
      const log = await this.kubectl(['logs', pod, '--all-containers']).catch(String);
      return `--- ${pod}\n${log
        .split('\n')
        .filter((line) => !/unreachable$|\[System\]|MY-010235/.test(line))
        .slice(-10)
        .join('\n')}`;
    });
    return (await Promise.all(logs)).join('\n');
  }

  /** Returns the local port of the Mysql's Service, which is known once the Mysql has been Ready. */
  async port(name: string): Promise<number> {
    return Number((await this.#start.reported('client', ({ client }) => client === `default/${name}`)).port);
  }

  async readPort(name: string): Promise<number> {
    return Number(
      (await this.#start.reported('readsOf', ({ readsOf }) => readsOf === `default/${name}`)).readPort,
    );
  }

  /** Runs SQL statements as root without retrying them, through the Service or on the member at `port`. */
  async sql(name: string, statements: readonly string[], port?: number): Promise<Rows> {
    const password = await this.secret(`${name}-credentials`, 'root-password');
    return sqlThrough(port ?? (await this.port(name)), password, statements);
  }

  /** Returns the ports of the Mysql's members, with the primary's first. */
  async members(name: string): Promise<number[]> {
    const members = await eventually('its members are listed', 60, () =>
      this.sql(name, [
        'SELECT MEMBER_PORT AS port FROM performance_schema.replication_group_members ORDER BY MEMBER_ROLE',
      ]),
    );
    return members.map(({ port }) => Number(port));
  }

  /** Returns the process id of the mysqld at this port. */
  async pidAt(name: string, port: number): Promise<number> {
    const [row] = await this.sql(name, ['SELECT @@pid_file AS file'], port);
    return Number(await readFile(String(row?.file), 'utf8'));
  }

  /** Kills the servers at these ports with SIGKILL, and waits until the status lists fewer members. */
  async kill(name: string, ports: readonly number[]): Promise<void> {
    const pids = await Promise.all(ports.map((port) => this.pidAt(name, port)));
    for (const pid of pids) process.kill(pid, 'SIGKILL');
    await eventually('the loss is noticed', 60, async () => {
      const { spec, status } = await this.mysql(name);
      return (status?.nodes?.length ?? 0) < spec.size;
    });
  }

  async killPrimary(name: string): Promise<void> {
    await this.kill(name, (await this.members(name)).slice(0, 1));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#start.end('SIGINT');
  }
}
