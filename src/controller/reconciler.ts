/**
 * Wires the reconciler to its Kubernetes and MySQL clients and starts its HTTP server. The embedded test
 * cluster passes in other clients, and runs the same code otherwise.
 */

import { randomInt } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type { Logger } from 'pino';
import type { Mysql } from '../api/mysql.ts';
import { type MysqlRef, refKey, refOf } from '../api/object-names-labels-and-ports.ts';
import type { Cluster } from '../kubernetes/client-interface.ts';
import { readScripts } from '../mysql/load-scripts.ts';
import type { Members } from '../mysql/members-interface.ts';
import { mysqlTenants } from '../mysql/tenants/client.ts';
import type { Tenants } from '../mysql/tenants/tenants-interface.ts';
import { agentBuildDigest } from '../runtime/agent-build-digest.ts';
import type { Config } from '../runtime/config.ts';
import { cloudEventPoster, type Post } from '../runtime/event/post.ts';
import { NOTIFICATION } from '../runtime/event/route-to-mysql.ts';
import { keepAlive } from '../runtime/server/postpone-scale-to-zero.ts';
import { type RunningServer, startServer } from '../runtime/server/start.ts';
import { issueTlsCertificate } from './certificate-issuer.ts';
import { type PoolerPasswords, type TestPoolerLogin, testPoolerLogin } from './features/pooler/observe.ts';
import { poolerPasswords } from './features/pooler/observe-and-send-passwords.ts';
import { type QueryDoorbell, queryDoorbell } from './features/sleep/observe-doorbells.ts';
import { jobOwnerFrom } from './observe/job-owner.ts';
import { ObjectCache } from './observe/object-cache.ts';
import { ownImageFrom } from './observe/own-image.ts';
import { type QueryRestoreProgress, queryRestoreProgress } from './observe/restore-progress.ts';
import { reconcile } from './reconcile.ts';
import type { ReconcileResult } from './result.ts';
import { enqueueMissedEdits } from './resync/missed-events.ts';
import { reconcileSource } from './sources/reconcile.ts';
import { enqueueMysqlsWithChangedTenants } from './tenants/enqueue-mysqls-with-changed-tenants.ts';

export interface ReconcilerOptions {
  readonly config: Config;
  readonly cluster: Cluster;
  readonly members: Members;
  readonly tenants?: Tenants;
  readonly log: Logger;
  readonly clock?: () => Date;
  readonly host?: string;
  /** Replaces the HTTP request for a restore's progress, because the embedded cluster has no real pods. */
  readonly progress?: QueryRestoreProgress;
  /**
   * This option and the next two replace the requests to doorbell and pooler pods, for the embedded cluster.
   */
  readonly doorbell?: QueryDoorbell;
  readonly pooler?: TestPoolerLogin;
  readonly poolerPasswords?: PoolerPasswords;
  /** Replaces the request to the archiver, whose Service the embedded cluster does not have. */
  readonly callArchiver?: Post;
  /** Called after every reconcile, so that the caller can display the result. */
  readonly onReconcile?: (ref: MysqlRef, result: ReconcileResult) => void;
}

/** How long a request to the archiver stays open, in milliseconds. It allows for a cold start. */
const ARCHIVER_TIMEOUT_MS = 15_000;

const CHARACTER_CLASSES = ['ABCDEFGHIJKLMNOPQRSTUVWXYZ', 'abcdefghijklmnopqrstuvwxyz', '0123456789'];
const pick = (letters: string): string => letters[randomInt(letters.length)] ?? '';

/**
 * Returns a random password of 25 characters (136 bits). It needs no quoting in any shell, and has a
 * character of each class that MySQL's validate_password requires by default.
 */
export const newPassword = (): string =>
  [
    ...CHARACTER_CLASSES.map(pick),
    '-',
    ...Array.from({ length: 21 }, () => pick(CHARACTER_CLASSES.join(''))),
  ].join('');

export async function startReconciler(options: ReconcilerOptions): Promise<RunningServer> {
  const {
    config,
    cluster,
    members,
    tenants = mysqlTenants(),
    log,
    clock = () => new Date(),
    host,
    onReconcile,
    progress = queryRestoreProgress,
    doorbell = queryDoorbell,
    pooler = testPoolerLogin,
  } = options;
  const {
    image,
    namespace,
    instance,
    notifyUrl,
    archiveUrl,
    memberRouting,
    jobProxy,
    podDefaults,
    clusterDomain,
  } = config;
  const settings = {
    notifyUrl,
    archiveUrl,
    memberRouting,
    jobProxy,
    podDefaults,
    clusterDomain,
    namespace,
    scripts: readScripts(),
    newPassword,
  };
  const ownImage = image ? async () => image : ownImageFrom(cluster, { namespace, pod: instance });
  const ports = {
    cluster,
    members,
    tenants,
    clock,
    pause,
    issue: issueTlsCertificate,
    settings,
    ownImage,
    operator: { startedAt: clock(), build: agentBuildDigest() },
    progress,
    doorbell,
    pooler,
    poolerPasswords: options.poolerPasswords ?? poolerPasswords(),
    cache: new ObjectCache(settings.scripts),
  };
  const stayUp = keepAlive(notifyUrl, clock);
  const callArchiver =
    options.callArchiver ??
    cloudEventPoster({ sink: new URL(archiveUrl), type: NOTIFICATION, from: 'reconcile', clock, tries: 1 });
  const enqueueForTenants = (mysql: Mysql): void => {
    ports.cache.evict(mysql.metadata.uid);
    server.enqueue(refOf(mysql), 'MysqlDatabase');
  };
  /**
   * The Mysqls for which the resync has sent an event, so that their next reconcile compares the tenants'
   * Secrets. If this process ends first, the resync sends the event again.
   */
  const resynced = new Set<string>();
  const server: RunningServer = await startServer({
    ...config,
    log,
    ...(host ? { host } : {}),
    jobOwner: jobOwnerFrom(cluster),
    adapterNamespace: namespace,
    onResync: (ref) => resynced.add(refKey(ref)),
    scan: (job, signal) => {
      switch (job.kind) {
        case 'scanTenants':
          return enqueueMysqlsWithChangedTenants(ports, enqueueForTenants, signal);
        case 'scanMissedEvents':
          return enqueueMissedEdits(
            cluster,
            (ref) => server.enqueue(ref, 'missed event'),
            signal,
            (ref) => server.enqueueSource(ref, 'missed event'),
          );
      }
    },
    reconcileSource: (ref, signal) => reconcileSource(ref, ports, signal),
    reconcile: async (ref, signal) => {
      const comparesSecrets = resynced.delete(refKey(ref));
      const result = await reconcile(ref, { ...ports, comparesSecrets }, signal);
      if (result.defersSecretCheck && (result.again || result.failure)) resynced.add(refKey(ref));
      if (result.hasTimeout) stayUp();
      for (const source of result.sources ?? []) server.enqueueSource(source, 'Mysql');
      // The response is not awaited: the archiver sends an event when it is done, and a requeue asks again.
      if (result.callsArchiver) void callArchiver(ref, AbortSignal.timeout(ARCHIVER_TIMEOUT_MS));
      onReconcile?.(ref, result);
      return result;
    },
  });
  return server;
}
