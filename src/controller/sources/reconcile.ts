/**
 * Reconciles one MysqlSource. It never writes to the Mysql, and runs separately from the Mysql's reconcile,
 * so that no source can delay a failover. It writes nothing once the source has converged.
 */
import { isDeepStrictEqual } from 'node:util';
import { controllerOf, type Live, type Named } from '../../api/kubernetes-object.ts';
import {
  connectionSecretName,
  LABEL,
  type MysqlRef,
  SOURCE_KIND,
} from '../../api/object-names-labels-and-ports.ts';
import { type MysqlSource, SOURCE_USER, sourceObjectName, sourceSelector } from '../../api/source.ts';
import { Permanent } from '../../errors.ts';
import { type Cluster, identityOf, type Kind, type Kinds } from '../../kubernetes/client-interface.ts';
import type { ReconcileResult } from '../../runtime/server/reconcile-result.ts';
import { isAppliedFrom, isSubsetOf, withDigest } from '../desired/detect-object-drift.ts';
import type { DesiredSettings } from '../desired/operator-settings-types.ts';
import { backfillVerdict } from './backfill-verdict.ts';
import {
  type SourceContext,
  sourceAccount,
  sourceDeployment,
  sourceRecord,
  sourceRole,
  sourceRoleBinding,
} from './desired.ts';
import { obstacleIn } from './mysql-needs.ts';
import { accountOf, hasLostPod } from './pod-facts.ts';
import { NoSink, resolveSinks, type Sinks } from './resolve-sink.ts';
import { sourceStatus } from './status.ts';
import { type SourceObjects, type Verdict, verdictOn } from './verdict.ts';

export interface SourcePorts {
  readonly cluster: Cluster;
  readonly clock: () => Date;
  readonly settings: Pick<DesiredSettings, 'notifyUrl' | 'podDefaults' | 'clusterDomain'>;
  readonly ownImage?: ((signal: AbortSignal) => Promise<string | undefined>) | undefined;
}

/**
 * The reasons of the Ready condition for which the reconcile is requeued. They usually clear within seconds,
 * and the operator does not always get an event when they do.
 */
const PASSING_REASONS: readonly string[] = ['Starting', 'SinkNotFound', 'NameConflict'];

/** Throws Retryable or Permanent if the source cannot be read, or its status cannot be written. */
export async function reconcileSource(
  ref: MysqlRef,
  ports: SourcePorts,
  signal: AbortSignal,
): Promise<ReconcileResult> {
  const source = await ports.cluster.get(SOURCE_KIND, ref.namespace, ref.name, signal);
  if (!source || source.metadata.deletionTimestamp)
    return {
      state: 'Gone',
      message: 'no such MysqlSource',
      uid: undefined,
      writes: 0,
      again: false,
      failure: undefined,
    };
  return new SourceReconcile(source, ports, signal).run();
}

class NameConflict extends Error {}

class SourceReconcile {
  readonly #source: MysqlSource;
  readonly #ports: SourcePorts;
  readonly #signal: AbortSignal;
  #writes = 0;

  constructor(source: MysqlSource, ports: SourcePorts, signal: AbortSignal) {
    this.#source = source;
    this.#ports = ports;
    this.#signal = signal;
  }

  async run(): Promise<ReconcileResult> {
    const [source, signal] = [this.#source, this.#signal];
    const { cluster, clock, settings } = this.#ports;
    const { namespace, name, uid } = source.metadata;
    const [record, deployment, pods, sinks] = await Promise.all([
      this.#get('ConfigMap'),
      this.#get('Deployment'),
      cluster.list('Pod', namespace, sourceSelector(name), signal),
      resolveSinks(source, { cluster, clusterDomain: settings.clusterDomain, signal }).catch(
        (error: unknown) => (error instanceof NoSink ? error : Promise.reject(error)),
      ),
    ]);
    const verdict = await this.#converge({ record, deployment, pods }, sinks).catch(
      (error: unknown): Verdict => {
        if (error instanceof NameConflict) return { reason: 'NameConflict', message: error.message };
        if (error instanceof Permanent) return { reason: 'WriteRefused', message: error.message };
        throw error;
      },
    );
    const status = sourceStatus(
      source,
      verdict,
      sinks,
      record && this.#isOwn(record) ? record : undefined,
      clock(),
    );
    if (!isDeepStrictEqual(source.status, status)) {
      await cluster.applyStatus<MysqlSource>(identityOf(SOURCE_KIND, source), status, signal);
      this.#writes += 1;
    }
    const { reason: state, message } = verdict;
    return {
      state,
      message,
      uid,
      writes: this.#writes,
      again: PASSING_REASONS.includes(state),
      failure: undefined,
    };
  }

  async #converge(
    live: SourceObjects & {
      record: Live<Kinds['ConfigMap']> | undefined;
      deployment: Live<Kinds['Deployment']> | undefined;
    },
    sinks: Sinks | NoSink,
  ): Promise<Verdict> {
    const context = await this.#context(sinks, live);
    if ('reason' in context) {
      const { deployment } = live;
      if (deployment && this.#isOwn(deployment) && deployment.spec?.replicas !== 0) {
        await this.#ports.cluster.patchSpec(
          identityOf('Deployment', deployment),
          { spec: { replicas: 0 } },
          this.#signal,
        );
        this.#writes += 1;
      }
      return context;
    }
    const [account, role, binding] = await Promise.all([
      this.#get('ServiceAccount', context.account),
      this.#get('Role'),
      this.#get('RoleBinding'),
    ]);
    const record = await this.#ensureRecord(context, live.record);
    await this.#ensure('ServiceAccount', sourceAccount(context), account);
    await this.#ensure('Role', sourceRole(context), role);
    await this.#ensure('RoleBinding', sourceRoleBinding(context), binding);
    const deployment = await this.#ensure('Deployment', sourceDeployment(context), live.deployment);
    const verdict = verdictOn(context.mysql, { record, deployment, pods: live.pods });
    return { ...verdict, backfill: backfillVerdict(context.source, context.mysql, record) };
  }

  /** Returns what the source's objects are built from, or why it can have no pod. */
  async #context(
    sinks: Sinks | NoSink,
    { deployment, pods }: SourceObjects,
  ): Promise<SourceContext | Verdict> {
    const [source, signal] = [this.#source, this.#signal];
    const { cluster, clock, settings, ownImage } = this.#ports;
    const [{ namespace }, { name }] = [source.metadata, source.spec.mysql];
    const mysql = await cluster.get('Mysql', namespace, name, signal);
    if (!mysql || mysql.metadata.deletionTimestamp)
      return {
        reason: 'MysqlNotFound',
        message: `spec.mysql.name: the namespace ${namespace} has no Mysql ${name}.`,
      };
    const obstacle = obstacleIn(mysql);
    if (obstacle) return obstacle;
    if (sinks instanceof NoSink) return { reason: 'SinkNotFound', message: sinks.message };
    const secret = connectionSecretName(name, SOURCE_USER);
    if (!(await cluster.getMetadata('Secret', namespace, secret, signal)))
      return { reason: 'Starting', message: `Waiting for the Mysql ${name} to create the Secret ${secret}.` };
    const image = await ownImage?.(signal);
    if (!image)
      return { reason: 'Starting', message: 'The operator does not know its own image. Set OPERATOR_IMAGE.' };
    const account = accountOf(source.metadata.name, deployment, pods);
    return { source, mysql, sinks, image, settings, account, hasLostPod: hasLostPod(pods, clock()) };
  }

  /**
   * Creates the source's ConfigMap if it is missing. An existing one is applied only if it lacks its owner
   * reference, as after a restore by a backup tool, because an apply could conflict with the pod, which
   * writes it every second.
   */
  async #ensureRecord(
    context: SourceContext,
    live: Live<Kinds['ConfigMap']> | undefined,
  ): Promise<Live<Kinds['ConfigMap']>> {
    if (live)
      return controllerOf(live) && this.#isOwn(live)
        ? live
        : this.#ensure('ConfigMap', sourceRecord(context, false), live);
    const created = await this.#ports.cluster.create('ConfigMap', sourceRecord(context, true), this.#signal);
    this.#writes += 1;
    return created;
  }

  async #ensure<K extends Kind>(
    kind: K,
    wanted: Named<Kinds[K]>,
    live: Live<Kinds[K]> | undefined,
  ): Promise<Live<Kinds[K]>> {
    if (live && !this.#isOwn(live))
      throw new NameConflict(
        `The ${kind} ${live.metadata.name} belongs to something else. Delete it, or give the source another name.`,
      );
    if (live && isAppliedFrom(wanted, live) && isSubsetOf(wanted, live)) return live;
    const applied = await this.#ports.cluster.apply(
      kind,
      withDigest(wanted),
      live && identityOf(kind, live),
      this.#signal,
    );
    this.#writes += 1;
    return applied;
  }

  /**
   * True if the object belongs to this source. One without an owner reference does if it has the source's
   * label, because backup tools drop owner references.
   */
  #isOwn(object: Live): boolean {
    const { uid, name } = this.#source.metadata;
    const owner = controllerOf(object);
    return owner ? owner.uid === uid : object.metadata.labels?.[LABEL.source] === name;
  }

  #get<K extends Kind>(
    kind: K,
    name = sourceObjectName(this.#source.metadata.name),
  ): Promise<Live<Kinds[K]> | undefined> {
    return this.#ports.cluster.get(kind, this.#source.metadata.namespace, name, this.#signal);
  }
}
