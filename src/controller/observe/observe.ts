/**
 * The observe stage of a reconcile. It reads the Mysql, then the other objects in parallel, and then queries
 * the members. It uses nothing from the triggering event. A converged Mysql costs the API server a dozen
 * requests in two round trips, or two requests if its objects are cached (object-cache.ts).
 */

import type { StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import type { PersistentVolumeClaim, Pod, Secret } from 'kubernetes-types/core/v1.d.ts';
import { isOlderThan } from '../../api/applied-generation.ts';
import { controllerOf } from '../../api/kubernetes-object.ts';
import type { Mysql } from '../../api/mysql.ts';
import {
  claimName,
  connectionSecretName,
  type MysqlRef,
  parsePodName,
  selectorLabels,
  statefulSetName,
} from '../../api/object-names-labels-and-ports.ts';
import { isStopped, sleepRecordOn } from '../../api/sleep-state-annotation.ts';
import { presentUsers } from '../../api/spec-users.ts';
import type { Cluster, Live } from '../../kubernetes/client-interface.ts';
import { accessFromSecrets } from '../../mysql/accounts/credentials-from-secrets.ts';
import { memberOf } from '../../mysql/member-from-pod.ts';
import type { Access, MemberReport, Members } from '../../mysql/members-interface.ts';
import { neededCertificateUpdate } from '../desired/certificate-secret.ts';
import type { DesiredSettings } from '../desired/operator-settings-types.ts';
import { isOurs } from '../desired/owner-references.ts';
import type { IssueCertificate, TlsKeyPair } from '../desired/validate-tls-key-pair.ts';
import { type PoolerSources, readPoolerPods, testPoolerPodLogins } from '../features/pooler/observe.ts';
import { type QueryDoorbell, readDoorbells } from '../features/sleep/observe-doorbells.ts';
import type { RelatedObjects } from './cache-serialization.ts';
import { mayBeBlockedByNetworkPolicy } from './detect-blocking-network-policy.ts';
import { type JobSources, readDueBackup, readJobs } from './jobs.ts';
import { reportOptionsFor } from './member-report-options.ts';
import type { ObjectCache } from './object-cache.ts';
import type { Observed, Operator } from './observed.ts';
import { readOwnedObjects } from './owned-objects.ts';
import { wasSteady } from './partial-member-reports.ts';
import { readPasswords } from './read-password-secrets.ts';
import { reviewIfChanged } from './review-accounts.ts';
import { readSourcesOf } from './sources.ts';
import { warningsOf } from './warning-events.ts';

export interface Sources extends JobSources, PoolerSources {
  readonly cluster: Cluster;
  readonly members: Members;
  readonly clock: () => Date;
  /** Issues TLS certificates. */
  readonly issue: IssueCertificate;
  readonly settings?: Pick<DesiredSettings, 'memberRouting' | 'podDefaults' | 'clusterDomain'>;
  readonly doorbell?: QueryDoorbell | undefined;
  readonly operator?: Operator | undefined;
  /** The cache of recently read objects. Without it, every object is read from the API server. */
  readonly cache?: ObjectCache | undefined;
}

/**
 * Returns a snapshot of the Mysql, its objects and its members. Undefined if the Mysql does not exist or is
 * being deleted, which is left to garbage collection.
 */
export async function observe(
  ref: MysqlRef,
  sources: Sources,
  signal: AbortSignal,
): Promise<Observed | undefined> {
  const { cluster, members, clock, cache } = sources;
  const { namespace, name } = ref;
  const first = await readMysql(ref, cluster, signal);
  if (!first) return undefined;

  const cached = cache?.get(first, clock());
  const [{ children, claims, givenTls, bindings, passwords }, allPods, jobs, poolerPods] = await Promise.all([
    cached ?? readRelatedObjects(first, sources, signal),
    cluster.list('Pod', namespace, selectorLabels(name), signal),
    readJobs(first, cluster, sources, clock(), signal),
    readPoolerPods(first, cluster, signal),
  ]);
  // If an object was applied from a newer generation, another reconcile has overtaken this one, so read the
  // Mysql again. If the generation on the object was edited by hand, every reconcile makes this extra read
  // until the object is applied again.
  const mysql = isOlderThan(first, Object.values(children)) ? await readMysql(ref, cluster, signal) : first;
  if (!mysql) return undefined;

  const pods = ownPods(name, allPods, children.statefulSet);
  const access = accessFromSecrets(children.secret, children.tls);
  const set = children.statefulSet;
  const sleepRecord = set && isOurs(mysql, set) ? sleepRecordOn(set) : undefined;
  const [warnings, reports, dueBackup, pair] = await Promise.all([
    warningsOf(children.statefulSet, pods, jobs.pods, cluster, clock(), signal),
    queryMembers(mysql, pods, access, members, signal),
    isStopped(sleepRecord) ? undefined : readDueBackup(mysql, children.backupJob, cluster, clock(), signal),
    // A cached certificate needs no renewal, because it was checked when it was read.
    cached ? undefined : newPair(mysql, children.tls, givenTls, sources),
  ]);
  const [doorbells, poolers, accounts, eventSources] = await Promise.all([
    readDoorbells({ pods: allPods, sleepRecord, reports }, sources.doorbell, signal),
    testPoolerPodLogins(poolerPods, { mysql, reports, access, sleepRecord }, sources, signal),
    reviewIfChanged({ mysql, children, bindings, passwords, pods, reports, access }, members, signal),
    readSourcesOf(mysql, cluster, signal),
  ]);
  return {
    mysql,
    children,
    pods,
    leftoverPods: leftovers(name, allPods, children.statefulSet),
    claims,
    bindings,
    passwords,
    givenTls,
    pair,
    reports,
    accounts,
    mayBeIsolated: await mayBeBlockedByNetworkPolicy({ mysql, pods, reports }, cluster, signal),
    access,
    warnings,
    jobs,
    dueBackup,
    sleepRecord,
    doorbells,
    poolers,
    ...(eventSources && { sources: eventSources }),
    podDefaults: sources.settings?.podDefaults,
    operator: sources.operator,
    at: clock(),
    usedCache: cached !== undefined,
  };
}

async function readRelatedObjects(
  mysql: Mysql,
  { cluster, settings }: Sources,
  signal: AbortSignal,
): Promise<RelatedObjects> {
  const { namespace, name } = mysql.metadata;
  const { tlsSecret } = mysql.spec;
  const [children, claims, givenTls, bindings, passwords] = await Promise.all([
    readOwnedObjects(mysql, cluster, settings?.memberRouting ?? false, signal),
    cluster.list('PersistentVolumeClaim', namespace, selectorLabels(name), signal),
    tlsSecret ? cluster.get('Secret', namespace, tlsSecret, signal) : undefined,
    Promise.all(
      presentUsers(mysql).map((user) =>
        cluster.get('Secret', namespace, connectionSecretName(name, user.name), signal),
      ),
    ),
    readPasswords(
      presentUsers(mysql).map((user) => [namespace, user] as const),
      cluster,
      signal,
    ),
  ]);
  return {
    children,
    passwords: Object.fromEntries([...passwords].map(([user, given]) => [user.name, given])),
    claims: ownClaims(name, claims),
    givenTls,
    bindings: Object.fromEntries(bindings.flatMap((live) => (live ? [[live.metadata.name, live]] : []))),
  };
}

async function newPair(
  mysql: Mysql,
  live: Live<Secret> | undefined,
  given: Live<Secret> | undefined,
  { issue, clock, settings }: Sources,
): Promise<TlsKeyPair | undefined> {
  const due = neededCertificateUpdate(mysql, live, given, clock(), settings?.clusterDomain);
  return due && 'issue' in due ? issue(due.issue) : due?.take;
}

/** Reads the Mysql. Returns undefined if it does not exist or is being deleted. */
async function readMysql(
  { namespace, name }: MysqlRef,
  cluster: Cluster,
  signal: AbortSignal,
): Promise<Mysql | undefined> {
  const mysql = await cluster.get('Mysql', namespace, name, signal);
  return mysql?.metadata.deletionTimestamp ? undefined : mysql;
}

const ordinalOf = ({ metadata }: Live): number =>
  parsePodName(metadata.name)?.ordinal ?? Number.MAX_SAFE_INTEGER;

/**
 * Returns the members' claims, sorted by ordinal. They are matched by name, because backup tools create other
 * claims with our labels.
 */
const ownClaims = (
  name: string,
  claims: readonly Live<PersistentVolumeClaim>[],
): readonly Live<PersistentVolumeClaim>[] =>
  claims
    .filter((claim) => claim.metadata.name === claimName(name, ordinalOf(claim)))
    .sort((a, b) => ordinalOf(a) - ordinalOf(b));

/**
 * Returns the members' pods, sorted by ordinal. Pods of another controller are left out, including those of
 * an earlier StatefulSet of the same name. Pods without a controller are matched by name: a StatefulSet that
 * was deleted with `--cascade=orphan` leaves them serving, and the next one adopts them.
 */
const ownPods = (
  name: string,
  pods: readonly Live<Pod>[],
  statefulSet: Live<StatefulSet> | undefined,
): readonly Live<Pod>[] =>
  pods
    .filter((pod) => {
      const controller = controllerOf(pod);
      return controller
        ? controller.uid === statefulSet?.metadata.uid
        : parsePodName(pod.metadata.name)?.cluster === name;
    })
    .sort((a, b) => ordinalOf(a) - ordinalOf(b));

/**
 * Returns the names of the pods that a deleted StatefulSet has left behind. Their controller has the name of
 * our StatefulSet but another UID.
 */
const leftovers = (
  name: string,
  pods: readonly Live<Pod>[],
  statefulSet: Live<StatefulSet> | undefined,
): readonly string[] =>
  pods
    .filter((pod) => {
      const controller = controllerOf(pod);
      return (
        controller?.kind === 'StatefulSet' &&
        controller.name === statefulSetName(name) &&
        controller.uid !== statefulSet?.metadata.uid
      );
    })
    .map(({ metadata }) => metadata.name)
    .sort();

async function queryMembers(
  mysql: Mysql,
  pods: readonly Live<Pod>[],
  access: Access | undefined,
  members: Members,
  signal: AbortSignal,
): Promise<readonly MemberReport[]> {
  const reachable = pods.flatMap((pod) => memberOf(mysql, pod) ?? []);
  if (!access) {
    return reachable.map(({ name }) => ({
      answered: false,
      name,
      why: 'cannot be queried until the credentials Secret is complete',
      lockedOut: true,
    }));
  }
  return reachable.length === 0
    ? []
    : members.report(reachable, access, signal, {
        allowPartial: wasSteady(mysql),
        ...reportOptionsFor(mysql),
      });
}
