/**
 * Runs many simulated Mysqls under one long-lived reconciler, with random changes, lost events and failing
 * requests. Reports Mysqls that did not converge in time, violated invariants, and the growth of the
 * reconciler's memory and handles.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { API_VERSION, KIND, type MysqlRef, refKey } from '../../../src/api/object-names-labels-and-ports.ts';
import { groupName } from '../../../src/controller/desired/credentials-secret.ts';
import type { EmbeddedCluster } from '../../../src/dev/fakes/embedded-cluster.ts';
import { EventSources } from '../../../src/dev/fakes/event-sources.ts';
import type { AdapterRequest } from '../../../src/dev/fakes/knative/index.ts';
import { at, type Interception, type JsonObject } from '../../../src/dev/fakes/kubernetes/index.ts';
import { resyncEvery } from '../../../src/dev/fakes/resync-job.ts';
import { serveCluster } from '../../../src/dev/fakes/serve-cluster.ts';
import { cloudEventPoster } from '../../../src/runtime/event/post.ts';
import { NOTIFICATION } from '../../../src/runtime/event/route-to-mysql.ts';
import { Random } from '../../support/random.ts';
import { type Spread, spreadOf } from '../../support/spread.ts';
import { applyMysql, primaryOf } from '../../support/user-actions.ts';
import { Auditor } from './auditor.ts';
import type { Measured } from './function.ts';
import { type FunctionProcess, startProcess } from './process.ts';
import type { RealServer } from './real-sessions.ts';
import { slopeOf } from './slope.ts';
import { chosen } from './turns.ts';

export interface SoakOptions {
  readonly minutes: number;
  /**
   * The soak test runs longer than `minutes` if necessary, until this many random changes or faults have been
   * completed.
   */
  readonly leastTurns?: number;
  /** The soak test also runs longer while this returns true. */
  readonly goesOn?: () => boolean;
  /**
   * A server that the reconciler also logs in to for each report. No garbage collection is forced then, so
   * that the process's memory is as in its pod.
   */
  readonly realServer?: RealServer;
  readonly mysqls: number;
  readonly seed: number;
  /** The seconds within which a Mysql must converge after a random change has ended. */
  readonly timeout: number;
  /**
   * The seconds to wait at the end, once all Mysqls have converged. A second period of this length follows,
   * in which any write by the reconciler fails the soak test.
   */
  readonly rest: number;
  readonly progress: (text: string) => void;
  /**
   * A hook that runs once all Mysqls are created. Tests of the soak test itself use it to cause a failure
   * that the soak test must report.
   */
  readonly onMade?: (process: FunctionProcess, cluster: EmbeddedCluster) => void;
}

export interface SoakReport {
  readonly seed: number;
  readonly mysqls: number;
  readonly turns: number;
  readonly byTurn: Readonly<Record<string, number>>;
  /** The seconds from the end of a random change until the Mysql had converged. */
  readonly convergence: Spread | undefined;
  readonly missed: readonly string[];
  readonly violations: readonly string[];
  /** The number of API writes that the reconciler made after everything had converged. It must be zero. */
  readonly restlessWrites: number;
  readonly events: { readonly sent: number; readonly lost: number };
  readonly requests: { readonly all: number; readonly writes: number; readonly failed: number };
  readonly memory: {
    readonly rssMiB: { readonly begin: number; readonly end: number; readonly most: number };
    readonly heapMiB: { readonly begin: number; readonly end: number };
    /** The growth of memory in MiB per hour, by least squares over all samples. */
    readonly rssSlope: number;
    readonly heapSlope: number;
  };
  readonly handles: { readonly begin: Measured['handles']; readonly end: Measured['handles'] };
  readonly ok: boolean;
}

/** Simulated servers run this many times faster than real ones. */
const SPEED = 10;
/**
 * The milliseconds between resyncs, between random changes, between convergence checks, and between memory
 * samples.
 */
const RESYNC_EVERY = 20_000;
const TURN_EVERY = 250;
const CHECK_EVERY = 200;
const SAMPLE_EVERY = 5_000;
/**
 * The fraction of events that are dropped (LOST), and of the reconciler's API requests that fail (FAILED).
 */
const LOST = 0.02;
const FAILED = 0.005;
/** The largest fraction of the Mysqls that undergo a random change at the same time. */
const BUSY = 0.25;
/**
 * The reconciler may end the soak test with this many more open handles than it began with. That is no leak,
 * because the number of keep-alive connections varies.
 */
const SPARE_HANDLES = 32;
const NAMESPACES = 4;

const SPEC: JsonObject = { size: 3, image: 'mysql:8.4' };

export async function soak(options: SoakOptions): Promise<SoakReport> {
  const { mysqls, timeout, rest, progress } = options;
  await using cleanup = new AsyncDisposableStack();
  const random = new Random(options.seed);
  const refs = Array.from(
    { length: mysqls },
    (_, index): MysqlRef => ({
      namespace: `soak-${index % NAMESPACES}`,
      name: `m-${index}`,
    }),
  );
  let faults = false;
  const counts = { requests: 0, writes: 0, failed: 0, sent: 0, lost: 0 };
  const intercept = ({ method }: { readonly method: string }): Interception | undefined => {
    counts.requests += 1;
    if (method !== 'GET') counts.writes += 1;
    if (!faults || !random.chance(FAILED)) return undefined;
    counts.failed += 1;
    const status = random.pick([0, 409, 429, 500, 503]);
    return status === 0 ? 'drop' : { status };
  };
  const { cluster, api } = cleanup.use(await serveCluster({ speed: SPEED, intercept }));
  const auditor = new Auditor(cluster);
  for (const name of new Set(refs.map(({ namespace }) => namespace)))
    cluster.applyYaml(JSON.stringify({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } }));
  cleanup.defer(cluster.run());
  const server = cleanup.use(await startProcess(api.url, cluster.members, options.realServer));

  const post = async ({ headers, body }: AdapterRequest): Promise<number> => {
    counts.sent += 1;
    if (faults && random.chance(LOST)) {
      counts.lost += 1;
      return 204;
    }
    return fetch(server.sink, { method: 'POST', headers: { ...headers }, ...(body ? { body } : {}) }).then(
      async (response) => {
        await response.arrayBuffer();
        return response.status;
      },
      () => 0,
    );
  };
  const postByHand = cloudEventPoster({
    sink: new URL(server.sink),
    type: NOTIFICATION,
    from: 'soak',
    clock: () => new Date(),
  });
  cleanup.defer(new EventSources(cluster, { source: api.url, sink: server.sink, post }).run());
  const { kubeconfig } = api;
  cleanup.defer(resyncEvery({ kubeconfig, sink: server.sink, every: RESYNC_EVERY, onEnd: () => undefined }));

  const missed: string[] = [];
  /**
   * Returns the seconds until the Mysql has converged. On a timeout, records it in `missed` and returns
   * undefined.
   */
  const untilAtRest = async (
    ref: MysqlRef,
    after: string,
    also = () => true,
  ): Promise<number | undefined> => {
    const begun = performance.now();
    for (;;) {
      const seconds = (performance.now() - begun) / 1_000;
      const unrest = auditor.unrest(ref) || (also() ? '' : 'something else is not as it was');
      if (!unrest) return seconds;
      if (seconds > timeout) {
        missed.push(`${refKey(ref)} after "${after}", ${timeout} s: ${unrest}`);
        progress(`missed: ${missed.at(-1)}`);
        return undefined;
      }
      await pause(CHECK_EVERY);
    }
  };

  progress(`making ${mysqls} Mysqls`);
  for (const ref of refs) applyMysql(cluster, ref, SPEC);
  await Promise.all(refs.map((ref) => untilAtRest(ref, 'created')));
  await pause(rest * 1_000);
  const begin = await server.measure();
  options.onMade?.(server, cluster);

  progress(`${options.minutes} minutes of turns`);
  faults = true;
  const started = performance.now();
  const elapsed = () => (performance.now() - started) / 60_000;
  const samples: { readonly hours: number; readonly measured: Measured }[] = [];
  const noteMissed = ({ message }: Error): undefined => {
    if (!missed.includes(message)) missed.push(message);
  };
  const sampling = setInterval(() => {
    const hours = elapsed() / 60;
    server.measure(!options.realServer).then((measured) => samples.push({ hours, measured }), noteMissed);
  }, SAMPLE_EVERY);
  cleanup.defer(() => clearInterval(sampling));

  const kind = cluster.api.kindOf(API_VERSION, KIND);
  const byTurn: Record<string, number> = {};
  const took: number[] = [];
  const busy = new Map<string, Promise<void>>();
  const takeTurn = async (ref: MysqlRef): Promise<void> => {
    const turn = chosen(random);
    byTurn[turn.name] = (byTurn[turn.name] ?? 0) + 1;
    const spec = at(cluster.api.find(kind, ref.namespace, ref.name), 'spec') as JsonObject;
    const also = await turn.act({
      cluster,
      ref,
      spec,
      random,
      pause: (milliseconds) => pause(milliseconds),
      enqueue: () => void postByHand(ref, AbortSignal.timeout(timeout * 1_000)),
      holdsInTime: async (condition) => {
        const end = performance.now() + timeout * 1_000;
        while (!condition() && performance.now() < end) await pause(CHECK_EVERY);
        return condition();
      },
    });
    const seconds = await untilAtRest(ref, turn.name, also ?? undefined);
    if (seconds !== undefined) took.push(seconds);
  };
  let reported = 0;
  const lacksTurns = () => took.length + missed.length < (options.leastTurns ?? 0);
  while (elapsed() < options.minutes || lacksTurns() || options.goesOn?.()) {
    const ref = random.pick(refs);
    const key = refKey(ref);
    if (!busy.has(key) && busy.size < mysqls * BUSY)
      busy.set(
        key,
        takeTurn(ref).finally(() => busy.delete(key)),
      );
    const writer = random.pick(refs);
    const primary = primaryOf(cluster, writer);
    if (primary) cluster.model.write(primary, groupName(writer.namespace, writer.name));
    if (Math.floor(elapsed()) > reported) {
      reported = Math.floor(elapsed());
      progress(
        `minute ${reported}: ${took.length} turns ended, ${busy.size} under way, ${missed.length} missed, ${samples.at(-1)?.measured.rss ?? '?'} MiB`,
      );
    }
    await pause(TURN_EVERY);
  }
  await Promise.all(busy.values());
  clearInterval(sampling);
  faults = false;

  progress('at rest');
  await Promise.all(refs.map((ref) => untilAtRest(ref, 'the end')));
  await pause(rest * 1_000);
  const before = counts.writes;
  await pause(rest * 1_000);
  const restlessWrites = counts.writes - before;
  const end = await server.measure().catch(noteMissed);
  const sum = (handles: Measured['handles']) => Object.values(handles).reduce((all, one) => all + one, 0);
  const { violations } = auditor;
  return {
    seed: options.seed,
    mysqls,
    turns: took.length,
    byTurn,
    convergence: took.length > 0 ? spreadOf(took) : undefined,
    missed,
    violations,
    restlessWrites,
    events: { sent: counts.sent, lost: counts.lost },
    requests: { all: counts.requests, writes: counts.writes, failed: counts.failed },
    memory: {
      rssMiB: {
        begin: begin.rss,
        end: end?.rss ?? Number.NaN,
        most: Math.max(begin.rss, ...samples.map(({ measured }) => measured.rss)),
      },
      heapMiB: { begin: begin.heap, end: end?.heap ?? Number.NaN },
      rssSlope: slopeOf(samples.map(({ hours, measured }) => [hours, measured.rss])),
      heapSlope: slopeOf(samples.map(({ hours, measured }) => [hours, measured.heap])),
    },
    handles: { begin: begin.handles, end: end?.handles ?? {} },
    ok:
      missed.length === 0 &&
      violations.length === 0 &&
      restlessWrites === 0 &&
      end !== undefined &&
      sum(end.handles) <= sum(begin.handles) + SPARE_HANDLES,
  };
}
