/** Builds Observed clusters for tests: `aCluster({ size: 3 }).online().offline(1).decide()`. */
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import type { Live } from '../../src/api/kubernetes-object.ts';
import type { BootstrapRecord, Mysql, MysqlSpec, MysqlStatus } from '../../src/api/mysql.ts';
import {
  ANNOTATION,
  certificateName,
  claimName,
  LABEL,
  podHost,
  podName,
  selectorLabels,
} from '../../src/api/object-names-labels-and-ports.ts';
import { timestamp } from '../../src/api/timestamp.ts';
import { type ArchiverStatus, formatArchiverStatus } from '../../src/backup/status/archiver-status.ts';
import { decide } from '../../src/controller/decide/decide.ts';
import type { Decision } from '../../src/controller/decide/decision.ts';
import {
  type BuildInput,
  type LiveOwnedObjects,
  owned,
} from '../../src/controller/desired/owned-objects-table.ts';
import { type Facts, factsOf } from '../../src/controller/facts/facts.ts';
import type { Jobs, SeenBackup } from '../../src/controller/observe/jobs.ts';
import type { Observed } from '../../src/controller/observe/observed.ts';
import { accessFromSecrets } from '../../src/mysql/accounts/credentials-from-secrets.ts';
import type {
  FailedReport,
  MemberReport,
  Peer,
  SuccessfulReport,
} from '../../src/mysql/members-interface.ts';
import { PAIR } from './pair.ts';
import { someSettings } from './settings.ts';

export { steps, writes, writtenSet } from './words.ts';

const NAMESPACE = 'shop';
const NAME = 'db';
const GROUP = 'aaaaaaaa-aaaa-4aaa-8aaa-aaaaaaaaaaaa';
const MADE = '2026-01-02T03:00:00Z';

export const NOW = new Date('2026-01-02T03:04:05.678Z');
/** Seconds before NOW, as Kubernetes writes times. */
export const secondsAgo = (seconds: number): string => timestamp(new Date(NOW.getTime() - seconds * 1_000));

/** A timeline, and the transaction that marks it. */
export const TIMELINE = '019b7cb1-1200-7aaa-8aaa-aaaaaaaaaaaa';
export const MARKER = `${TIMELINE}:1`;

/** Transactions of the group: `gtids('1-10')`. */
export const gtids = (intervals: string): string => `${GROUP}:${intervals}`;
/** Transactions that a member made by itself. */
export const ownGtids = (ordinal: number, intervals: string): string => `${uuidOf(ordinal)}:${intervals}`;
export const uuidOf = (ordinal: number): string => `00000000-0000-4000-8000-00000000000${ordinal}`;

const record = (member: number, executed: string): BootstrapRecord => ({
  member: podName(NAME, member),
  executed,
  at: MADE,
});

/** The same password each time, so that the same cluster gives the same decision. */
export const settings = someSettings(() => 'same');

/** Default: a running, up-to-date pod. */
interface PodDraft {
  readonly phase?: 'Pending' | 'Running';
  readonly deleting?: boolean;
  readonly ready?: boolean;
  readonly outdated?: boolean;
  /** Waiting reason of its container. */
  readonly waiting?: string;
  /** What its container said when it ended last. */
  readonly ended?: string;
  /** The kubelet's word for that end. */
  readonly endedAs?: string;
  /** Message of PodScheduled = False. */
  readonly unscheduled?: string;
  /** Message of its newest Event, a Warning. */
  readonly warning?: string;
  readonly labels?: Readonly<Record<string, string>>;
}

interface MemberDraft {
  pod: PodDraft | undefined;
  says: Partial<SuccessfulReport> | Omit<FailedReport, 'name'>;
}

export class ClusterBuilder {
  #mysql: Mysql;
  readonly #members: MemberDraft[] = [];
  #replicas: number | undefined;
  #sizeBeforeStop: number | undefined;
  #rolledOut = true;
  #children: Partial<LiveOwnedObjects> = {};
  #jobs: Jobs = {
    pods: [],
    restore: undefined,
    idle: [],
    percent: undefined,
    image: 'operator:1',
  };
  #dueBackup: SeenBackup | undefined;
  #creationTrouble: string | undefined;
  readonly #declaredLost = new Map<number, string>();
  #claims: { count: number; made: string } | undefined;

  constructor(spec: Partial<MysqlSpec>) {
    this.#mysql = {
      apiVersion: 'example.com/v1alpha1',
      kind: 'Mysql',
      metadata: {
        namespace: NAMESPACE,
        name: NAME,
        uid: 'mysql-uid',
        resourceVersion: '7',
        generation: 1,
        creationTimestamp: MADE,
      },
      spec: { size: 3, image: 'mysql:8.4', storage: { size: '10Gi', whenDeleted: 'Retain' }, ...spec },
    };
    this.replicas(Math.trunc(this.#mysql.spec.size));
  }

  /** Changes the spec of a cluster that stands; its objects are made anew from it. */
  spec(spec: Partial<MysqlSpec>): this {
    this.#mysql = { ...this.#mysql, spec: { ...this.#mysql.spec, ...spec } };
    return this;
  }

  /** Replicas of the live StatefulSet, each with a running pod whose server is OFFLINE and empty; undefined: no StatefulSet. */
  replicas(count: number | undefined): this {
    this.#replicas = count;
    while (this.#members.length < (count ?? 0)) this.#members.push({ pod: {}, says: {} });
    this.#members.length = count ?? 0;
    return this;
  }

  /** A hibernated StatefulSet's note of its members. */
  sizeBeforeStop(members: number): this {
    this.#sizeBeforeStop = members;
    return this;
  }

  /** The replicas went to 0; the pods are ending. */
  stopped(): this {
    this.#replicas = 0;
    for (const ordinal of this.#members.keys()) this.pod(ordinal, { deleting: true });
    return this;
  }

  /** The StatefulSet controller has not looked at the current template yet. */
  notRolledOut(): this {
    this.#rolledOut = false;
    return this;
  }

  /** All members ONLINE in one view, labelled so. */
  online(primary = 0, executed = gtids('1-10')): this {
    const ordinals = this.#members.map((_, ordinal) => ordinal);
    for (const ordinal of ordinals) {
      const role = ordinal === primary ? 'primary' : 'secondary';
      const reads = role === 'secondary' || ordinals.length === 1;
      this.pod(ordinal, { labels: { [LABEL.role]: role, ...(reads ? { [LABEL.reads]: 'true' } : {}) } });
    }
    return this.inView('view:1', ordinals, { primary, executed });
  }

  /** These members hold this view; `sees` as all of them see it (ONLINE when not named), also members that do not hold it. */
  inView(
    viewId: string,
    ordinals: readonly number[],
    view: {
      readonly primary?: number;
      readonly executed?: string;
      readonly purged?: string;
      readonly sees?: Readonly<Record<number, Peer['state']>>;
    } = {},
  ): this {
    const { primary, executed = gtids('1-10'), purged, sees = {} } = view;
    const role = (ordinal: number) => (ordinal === primary ? 'PRIMARY' : 'SECONDARY');
    const listed = [...new Set([...ordinals, ...Object.keys(sees).map(Number)])];
    const peers = listed.map(
      (ordinal): Peer => ({
        uuid: uuidOf(ordinal),
        host: podHost({ namespace: NAMESPACE, name: NAME }, podName(NAME, ordinal)),
        state: sees[ordinal] ?? 'ONLINE',
        role: role(ordinal),
      }),
    );
    for (const ordinal of ordinals) {
      this.#draft(ordinal).says = {
        viewId,
        peers,
        state: sees[ordinal] ?? 'ONLINE',
        role: role(ordinal),
        executed,
        ...(purged && { purged }),
        superReadOnly: ordinal !== primary,
      };
    }
    return this.status({ bootstrap: record(0, '') });
  }

  /** A server that answers and is in no group. */
  offline(ordinal: number, executed = gtids('1-10'), more: Partial<SuccessfulReport> = {}): this {
    this.#draft(ordinal).says = { executed, ...more };
    return this;
  }

  /** MySQL's, of a member that answers. */
  version(ordinal: number, version: string): this {
    const draft = this.#draft(ordinal);
    if (draft.says.answered !== false) draft.says = { ...draft.says, version };
    return this;
  }

  silent(ordinal: number, why = 'does not answer in time'): this {
    this.#draft(ordinal).says = { answered: false, why };
    return this;
  }

  busy(ordinal: number, busy: 'leaving' | 'restarting'): this {
    this.#draft(ordinal).says = { answered: false, why: `is ${busy}`, busy };
    return this;
  }

  /** Runs, and does not let us in. */
  lockedOut(ordinal: number): this {
    this.#draft(ordinal).says = { answered: false, why: 'refuses the password', lockedOut: true };
    return this;
  }

  pod(ordinal: number, pod: PodDraft): this {
    const draft = this.#draft(ordinal);
    draft.pod = { ...draft.pod, ...pod };
    return this;
  }

  withoutPod(ordinal: number): this {
    this.#draft(ordinal).pod = undefined;
    return this;
  }

  /** The status tells who was chosen to start the group, and which timeline that member is to begin; '': none. */
  bootstrapped(member = 0, executed = '', timeline = TIMELINE): this {
    return this.status({
      bootstrap: { ...record(member, executed), ...(timeline ? { history: timeline } : {}) },
    });
  }

  status(status: MysqlStatus): this {
    this.#mysql = { ...this.#mysql, status: { ...this.#mysql.status, ...status } };
    return this;
  }

  /** The status has told of an outage for so many seconds; or only since `degraded`, when no writes were wanted before. */
  unavailable(seconds: number, degraded = seconds): this {
    const since = (type: string, status: 'True' | 'False', ago: number) =>
      ({ type, status, reason: 'Outage', message: '', lastTransitionTime: secondsAgo(ago) }) as const;
    return this.status({
      conditions: [since('Available', 'False', seconds), since('Degraded', 'True', degraded)],
    });
  }

  /** As by kubectl annotate. */
  annotated(annotations: Readonly<Record<string, string>>): this {
    const owned = Object.fromEntries(Object.keys(annotations).map((key) => [`f:${key}`, {}]));
    const fieldsV1 = { 'f:metadata': { 'f:annotations': owned } };
    const managedFields = [{ manager: 'kubectl-annotate', time: NOW.toISOString(), fieldsV1 }];
    this.#mysql = { ...this.#mysql, metadata: { ...this.#mysql.metadata, annotations, managedFields } };
    return this;
  }

  named(name: string): this {
    this.#mysql = { ...this.#mysql, metadata: { ...this.#mysql.metadata, name } };
    return this;
  }

  /** Another live child than the one the operator would have made. */
  child<K extends keyof LiveOwnedObjects>(
    child: K,
    change: (made: NonNullable<LiveOwnedObjects[K]>) => LiveOwnedObjects[K],
  ): this {
    const made = this.observed().children[child];
    if (!made) throw new Error(`the test has no ${child}`);
    this.#children = { ...this.#children, [child]: change(made) };
    return this;
  }

  /** What is seen of backup Jobs. */
  jobs(jobs: Partial<Jobs>): this {
    this.#jobs = { ...this.#jobs, ...jobs };
    return this;
  }

  /** What the archive function has noted. */
  archived(record: ArchiverStatus): this {
    return this.child('backupJob', ({ metadata, ...job }) => ({
      ...job,
      metadata: {
        ...metadata,
        annotations: { ...metadata.annotations, [ANNOTATION.archived]: formatArchiverStatus(record) },
      },
    }));
  }

  dueBackup(due: SeenBackup): this {
    this.#dueBackup = due;
    return this;
  }

  creationTrouble(text: string): this {
    this.#creationTrouble = text;
    return this;
  }

  /** Claims that exist (default: one a replica, as old as the Mysql) and when they were made. */
  claims(count: number, made = MADE): this {
    this.#claims = { count, made };
    return this;
  }

  /** Noted on its volume so many seconds ago. */
  declaredLost(ordinal: number, seconds = 60): this {
    this.#declaredLost.set(ordinal, secondsAgo(seconds));
    return this;
  }

  /** Converged objects are what the operator itself would have applied. */
  observed(): Observed {
    const used = this.#mysql.status?.requests?.used.join();
    const mysql = this.#mysql;
    const replicas = this.#replicas ?? 0;
    const sizeBeforeStop = this.#sizeBeforeStop === undefined ? {} : { sizeBeforeStop: this.#sizeBeforeStop };
    const made = convergedChildren({
      mysql,
      membership: { replicas, ...sizeBeforeStop },
      settings,
      groupName: undefined,
      image: this.#jobs.image,
      pair: PAIR,
    });
    const access = accessFromSecrets(made.secret, made.tls);
    const status = { replicas, observedGeneration: this.#rolledOut ? 1 : 0, updateRevision: 'new' };
    const statefulSet =
      this.#replicas === undefined || !made.statefulSet ? undefined : { ...made.statefulSet, status };
    const claims = this.#claims ?? { count: this.#members.length, made: MADE };
    return {
      mysql,
      children: { ...made, statefulSet, ...this.#children },
      pods: this.#members.flatMap((draft, ordinal) => (draft.pod ? [podFrom(draft.pod, ordinal)] : [])),
      leftoverPods: [],
      bindings: {},
      givenTls: undefined,
      pair: undefined,
      claims: Array.from({ length: claims.count }, (_, ordinal) => ({
        apiVersion: 'v1',
        kind: 'PersistentVolumeClaim',
        metadata: {
          namespace: NAMESPACE,
          name: claimName(NAME, ordinal),
          uid: `claim-${ordinal}-uid`,
          resourceVersion: '2',
          creationTimestamp: claims.made,
          labels: selectorLabels(NAME),
          annotations: {
            ...(this.#declaredLost.has(ordinal) && {
              [ANNOTATION.givenUp]: this.#declaredLost.get(ordinal) ?? '',
            }),
            ...(used && { [ANNOTATION.usedRequests]: used }),
          },
        },
        spec: { resources: { requests: { storage: '10Gi' } } },
        status: { phase: 'Bound' },
      })),
      reports: this.#members.flatMap(({ pod, says }, ordinal) =>
        pod && isRunning(pod) ? [reportFrom(says, ordinal)] : [],
      ),
      access,
      warnings: Object.fromEntries([
        ...(this.#creationTrouble ? [[made.statefulSet?.metadata.uid, this.#creationTrouble]] : []),
        ...this.#members.flatMap(({ pod }, ordinal) =>
          pod?.warning ? [[podUid(ordinal), pod.warning]] : [],
        ),
      ]),
      jobs: this.#jobs,
      dueBackup: this.#dueBackup,
      sleepRecord: undefined,
      doorbells: [],
      at: NOW,
      usedCache: false,
    };
  }

  decide(): { readonly facts: Facts; readonly decision: Decision } {
    const facts = factsOf(this.observed());
    return { facts, decision: decide(facts, settings) };
  }

  #draft(ordinal: number): MemberDraft {
    const draft = this.#members[ordinal];
    if (!draft) throw new Error(`the test has no member ${ordinal}`);
    return draft;
  }
}

export const aCluster = (spec: Partial<MysqlSpec> = {}): ClusterBuilder => new ClusterBuilder(spec);

/** What a new Mysql gets, as it stands in the cluster afterwards. */
function convergedChildren(input: BuildInput): LiveOwnedObjects {
  const made = owned.map(([child, { kind, change }]) => {
    const object = change(input, undefined)?.object;
    if (!object) return [child, undefined];
    const identity = { uid: `${kind}-${object.metadata.name}-uid`, resourceVersion: '3', generation: 1 };
    return [child, { ...object, metadata: { ...object.metadata, ...identity } }];
  });
  // fromEntries forgets which kind stands under which name
  return Object.fromEntries(made) as LiveOwnedObjects;
}

const podUid = (ordinal: number): string => `pod-${ordinal}-uid`;

const isRunning = (pod: PodDraft): boolean =>
  (pod.phase ?? 'Running') === 'Running' && !pod.waiting && !pod.unscheduled;

function podFrom(draft: PodDraft, ordinal: number): Live<Pod> {
  const { waiting, unscheduled, ended, endedAs } = draft;
  const phase = isRunning(draft) ? 'Running' : 'Pending';
  const container = { name: 'mysqld', image: '', imageID: '', ready: false, restartCount: 0 };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      namespace: NAMESPACE,
      name: podName(NAME, ordinal),
      uid: podUid(ordinal),
      resourceVersion: '5',
      labels: {
        ...selectorLabels(NAME),
        'controller-revision-hash': draft.outdated ? 'old' : 'new',
        ...draft.labels,
      },
      ...(draft.deleting ? { deletionTimestamp: secondsAgo(1) } : {}),
    },
    spec: {
      containers: [],
      volumes: [{ name: 'tls', secret: { secretName: certificateName(NAME) } }],
      nodeName: `node-${ordinal}`,
    },
    status: {
      phase,
      ...(phase === 'Running' ? { podIP: `10.0.0.${ordinal + 1}` } : {}),
      conditions: unscheduled
        ? [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message: unscheduled }]
        : [
            { type: 'PodScheduled', status: 'True' },
            ...(draft.ready ? [{ type: 'Ready', status: 'True' }] : []),
          ],
      containerStatuses: waiting
        ? [
            {
              ...container,
              state: { waiting: { reason: waiting, message: 'as the kubelet says' } },
              ...(ended || endedAs ? { lastState: { terminated: lastEnd(ended, endedAs) } } : {}),
            },
          ]
        : [],
    },
  };
}

function reportFrom(says: MemberDraft['says'], ordinal: number): MemberReport {
  const name = podName(NAME, ordinal);
  if (says.answered === false) return { ...says, name };
  return {
    answered: true,
    name,
    uuid: uuidOf(ordinal),
    version: '8.4.3',
    state: 'OFFLINE',
    role: undefined,
    viewId: undefined,
    peers: [],
    executed: '',
    received: '',
    superReadOnly: true,
    cloning: false,
    halfCloned: false,
    users: undefined,
    clonedAt: undefined,
    refused: undefined,
    trouble: '',
    ...says,
  };
}

const lastEnd = (message: string | undefined, reason: string | undefined) => ({
  exitCode: 1,
  ...(message ? { message } : {}),
  ...(reason ? { reason } : {}),
});
