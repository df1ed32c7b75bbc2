/**
 * Sends the Kubernetes API requests and the SQL with which a newly elected primary moves the pods' role
 * labels.
 */

import { Agent, type RequestOptions } from 'node:https';
import { isIPv6 } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Pod as PodObject } from 'kubernetes-types/core/v1.d.ts';
import type { Mysql } from '../../api/mysql.ts';
import type { Failure } from '../../errors.ts';
import { type Request, sender } from '../../kubernetes/request.ts';
import { objectPath } from '../../kubernetes/resource-paths.ts';
import type { Sql } from '../../mysql/sql/queryable.ts';
import { anySignal } from '../../util/any-signal.ts';
import { ApiError, type ProvenView, type RoutingApi } from '../tasks/patch-role-labels.ts';
import type { RoleLabelsPort } from '../tasks/relabel-pods-on-election.ts';
import { readLine, readText } from './pod-local-file-io.ts';
import type { PodContext } from './shared-dependencies.ts';

/**
 * The timeout of connecting to the API server. It is short because one of several API servers may have been
 * on a lost node.
 */
const CONNECT_TIMEOUT_MS = 2_000;
const REQUEST_TIMEOUT_MS = 5_000;
/** The timeout of confirming the group view. */
const VIEW_TIMEOUT_MS = 8_000;

/**
 * A read with BEFORE consistency, which returns only after a round trip through the group's majority. A view
 * that is read afterwards is therefore at least as recent as anything read before it.
 */
const CONSISTENT_READ =
  "SET SESSION group_replication_consistency = 'BEFORE'; SELECT COUNT(*) INTO @rows FROM mysql.component;";
const ONLINE_MEMBERS =
  "SELECT MEMBER_ID = @@server_uuid AS own, MEMBER_ROLE AS role, SUBSTRING_INDEX(MEMBER_HOST, '.', 1) AS pod" +
  " FROM performance_schema.replication_group_members WHERE MEMBER_STATE = 'ONLINE'";

export function roleLabelsPort(pod: PodContext): RoleLabelsPort {
  const { server, folders } = pod;
  /**
   * Returns the first part of the Group Replication view id. It is the time of the group's bootstrap, so it
   * changes whenever the group is bootstrapped again.
   */
  const groupOf = async (sql: Sql): Promise<string | undefined> =>
    (await sql.value(server.dialect.view))?.split(':')[0] || undefined;

  async function provenView(sql: Sql): Promise<ProvenView | undefined> {
    const online = await sql.rows(`${CONSISTENT_READ} ${ONLINE_MEMBERS}`);
    const group = await groupOf(sql);
    if (group === undefined) return undefined;
    return {
      group,
      isPrimary: online.some(({ own, role }) => own === '1' && role === 'PRIMARY'),
      others: online.flatMap(({ own, pod }) => (own === '1' ? [] : (pod ?? []))),
    };
  }

  return {
    cluster: pod.cluster,
    pod: pod.pod,
    isEnabled: () => readLine(folders.config, 'member-routing') !== '',
    token: () => readLine(folders.token, 'token'),
    group: () => groupOf(server),
    provenView: (signal) => server.inSession(signal, provenView, VIEW_TIMEOUT_MS).catch(() => undefined),
    withApi: (signal, work) => withApi(pod, signal, work),
  };
}

type Api = RoutingApi & { getMysql(): Promise<Mysql> };

/** Runs `work` with a client of the Kubernetes API that has the agent's token. */
export async function withApi<Value>(
  pod: PodContext,
  signal: AbortSignal,
  work: (api: Api) => Promise<Value>,
): Promise<Value> {
  // HTTP connections are kept only for this call, because the next call may be months away.
  const agent = new ConnectTimeoutAgent({ keepAlive: true, maxSockets: 1 });
  try {
    return await work(apiOf(pod, agent, signal));
  } finally {
    agent.destroy();
  }
}

class ConnectTimeoutAgent extends Agent {
  override createConnection(...args: Parameters<Agent['createConnection']>): Duplex | null | undefined {
    const socket = super.createConnection(...args);
    const timer = setTimeout(
      () => socket?.destroy(new Error('the connection timed out')),
      CONNECT_TIMEOUT_MS,
    );
    for (const event of ['secureConnect', 'close']) socket?.once(event, () => clearTimeout(timer));
    return socket;
  }
}

function apiOf({ env, folders, namespace, cluster }: PodContext, agent: Agent, signal: AbortSignal): Api {
  const { KUBERNETES_SERVICE_HOST: host = '', KUBERNETES_SERVICE_PORT: port = '443' } = env;
  const options: RequestOptions = {
    agent,
    ca: readText(folders.token, 'ca.crt') ?? '',
    headers: { authorization: `Bearer ${readLine(folders.token, 'token')}` },
  };
  const server = new URL(`https://${isIPv6(host) ? `[${host}]` : host}:${port}`);
  const send = sender({ server, options: async () => options });
  const call = (request: Request): Promise<unknown> =>
    send(request, anySignal([signal, AbortSignal.timeout(REQUEST_TIMEOUT_MS)])).catch(
      ({ message, code }: Failure) => {
        throw new ApiError(message, code);
      },
    );

  const getMysql = async () =>
    (await call({ method: 'GET', path: objectPath('Mysql', namespace, cluster) })) as Mysql;

  return {
    getMysql,
    isPaused: async () => (await getMysql()).spec.paused === true,
    async getPod(name) {
      const { metadata } = (await call({
        method: 'GET',
        path: objectPath('Pod', namespace, name),
      })) as PodObject;
      if (!metadata?.resourceVersion) throw new Error(`the pod ${name} has no resourceVersion`);
      return { name, resourceVersion: metadata.resourceVersion, labels: metadata.labels ?? {} };
    },
    async patchPod(name, metadata, isDryRun) {
      await call({
        method: 'PATCH',
        path: objectPath('Pod', namespace, name),
        query: { fieldManager: 'mysql-agent', ...(isDryRun && { dryRun: 'All' }) },
        contentType: 'application/merge-patch+json',
        body: { metadata },
      });
    },
  };
}
