/**
 * Fixtures for the watcher's tests and benchmark: an event sink, the watcher's process and sample objects.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import type { IncomingHttpHeaders } from 'node:http';
import { join } from 'node:path';
import { parse } from 'yaml';
import type { JsonObject } from '../../src/dev/fakes/kubernetes/index.ts';
import type { Kind } from '../../src/kubernetes/client-interface.ts';
import { apiVersionOf } from '../../src/kubernetes/resource-paths.ts';
import { WATCHED_RESOURCES } from '../../src/runtime/event/watched-resources.ts';
import { ended, freePort } from './child-process.ts';
import { eventually } from './eventually.ts';
import { type Served, serve } from './http.ts';

export interface ReceivedEvent {
  /** The event's verb, and the kind and name of its object, as in `add Pod db-0`. */
  readonly summary: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

export interface Sink extends Served {
  readonly events: ReceivedEvent[];
  /** Returns the HTTP status with which the sink responds to an event. Tests replace it. */
  respond: (summary: string) => number | Promise<number>;
  /** Counts the received events whose summary, such as `add Pod db-0`, has this ending. */
  count(ending: string): number;
  /** Waits until the sink has received `times` events whose summary has this ending. */
  receives(ending: string, times?: number): Promise<unknown>;
}

export const until = (what: string, holds: () => boolean): Promise<unknown> =>
  eventually(what, 30, async () => holds(), { pauseMs: () => 5 });

export async function aSink(): Promise<Sink> {
  const served = await serve(async (request, response) => {
    const { headers } = request;
    const body = (await request.toArray().catch(() => [])).join('');
    const summary = `${String(headers['ce-type']).split('.').at(-1)} ${headers['ce-kind']} ${headers['ce-name']}`;
    sink.events.push({ summary, headers, body });
    response.writeHead(await sink.respond(summary)).end();
  });
  const sink: Sink = {
    ...served,
    events: [],
    respond: () => 204,
    count: (ending) => sink.events.filter(({ summary }) => summary.endsWith(ending)).length,
    receives: (ending, times = 1) => until(`${times} of "${ending}"`, () => sink.count(ending) >= times),
  };
  return sink;
}

export interface WatcherProcess extends AsyncDisposable {
  readonly child: ChildProcess;
  /** Waits until /healthz responds with this status. */
  hasHealth(status: number): Promise<unknown>;
  metrics(): Promise<string>;
}

/** Returns the Node flags in the command of the watcher's Deployment, and its NODE_OPTIONS. */
export function deployedNodeSettings(): { flags: string[]; NODE_OPTIONS: string } {
  const manifest = join(import.meta.dirname, '../../knative/base-without-knative/watcher.yaml');
  const [{ command, env }] = parse(readFileSync(manifest, 'utf8')).spec.template.spec.containers;
  const { value } = env.find(({ name }: { name: string }) => name === 'NODE_OPTIONS');
  return { flags: command.slice(1, -1), NODE_OPTIONS: value };
}

const SOURCE = join(import.meta.dirname, '../../functions/watch/main.ts');

export async function aWatcherProcess(
  kubeconfig: string,
  sink: string,
  program = SOURCE,
): Promise<WatcherProcess> {
  const PORT = `${await freePort()}`;
  const { flags, NODE_OPTIONS } = deployedNodeSettings();
  const child = spawn(process.execPath, [...flags, program], {
    stdio: ['ignore', 'ignore', 'inherit'],
    env: { KUBECONFIG: kubeconfig, K_SINK: sink, PORT, NODE_OPTIONS },
  });
  const health = () => fetch(`http://127.0.0.1:${PORT}/healthz`).catch(() => undefined);
  return {
    child,
    metrics: async () => (await fetch(`http://127.0.0.1:${PORT}/metrics`)).text(),
    hasHealth: (status) =>
      eventually(`/healthz responds with ${status}`, 60, async () => (await health())?.status === status),
    [Symbol.asyncDispose]: () => ended(child),
  };
}

const containers = [{ name: 'main', image: 'mysql:8.4' }];
const labels = { app: 'mysql' };
const SPECS: Partial<Record<Kind, JsonObject>> = {
  Mysql: { size: 1, image: 'mysql:8.4' },
  MysqlDatabase: { mysql: { name: 'db' }, users: [{ name: 'app', access: 'owner' }] },
  MysqlSource: { mysql: { name: 'db' }, tables: ['app.orders'], sink: { uri: 'http://sink.test' } },
  Pod: { containers },
  Job: { template: { spec: { containers, restartPolicy: 'Never' } } },
  Service: { clusterIP: 'None' },
  StatefulSet: {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers } },
  },
  NetworkPolicy: { podSelector: {} },
  PodDisruptionBudget: { maxUnavailable: 1 },
};

/** Returns a small valid object with the labels that the watch of its kind selects. */
export const aWatchedObject = (kind: Kind, name: string): JsonObject => ({
  apiVersion: apiVersionOf(kind),
  kind,
  metadata: { name, labels: { ...WATCHED_RESOURCES.find((one) => one.kind === kind)?.matchLabels } },
  spec: SPECS[kind] ?? {},
});
