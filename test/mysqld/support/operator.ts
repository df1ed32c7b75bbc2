/**
 * Runs whole reconciles against real servers. The Kubernetes API is the embedded one, and its Pod objects
 * represent the servers on this machine.
 */
import assert from 'node:assert/strict';
import type { MysqlSpec, MysqlStatus } from '../../../src/api/mysql.ts';
import {
  API_VERSION,
  configMapName,
  KIND,
  LABEL,
  podName,
  secretName,
} from '../../../src/api/object-names-labels-and-ports.ts';
import { SECRET_KEY } from '../../../src/api/secret-keys-and-values.ts';
import { reconcile } from '../../../src/controller/reconcile.ts';
import type { ReconcileDependencies } from '../../../src/controller/reconcile-dependencies.ts';
import type { ReconcileResult } from '../../../src/controller/result.ts';
import { EmbeddedCluster } from '../../../src/dev/fakes/embedded-cluster.ts';
import { handlerFor, textAt } from '../../../src/dev/fakes/kubernetes/index.ts';
import { KubernetesClient } from '../../../src/kubernetes/client.ts';
import { MysqlMembers } from '../../../src/mysql/client/members-client.ts';
import type { Member, Members } from '../../../src/mysql/members-interface.ts';
import { eventually } from '../../support/eventually.ts';
import { sendTo } from '../../support/in-process.ts';
import { samePair } from '../../support/pair.ts';
import { someSettings } from '../../support/settings.ts';
import { REF } from '../../support/stage.ts';
import { applyMysql, editObject } from '../../support/user-actions.ts';
import { ACCESS } from './group.ts';
import type { Pod } from './pod.ts';

export interface Operator {
  /** Answers a request to the embedded Kubernetes API, as from a member's agent. */
  readonly serve: ReturnType<typeof handlerFor>;
  /** Creates or updates the Mysql, as a user does. */
  apply(annotations?: Readonly<Record<string, string>>, spec?: Partial<MysqlSpec>): void;
  /** Returns the Mysql's `status.primary`. */
  primary(): string | undefined;
  status(): MysqlStatus | undefined;
  /** Returns the pod that is labelled as primary, which the primary's Service selects. */
  labelled(): Pod | undefined;
  /**
   * Returns new API and SQL clients for a reconcile, without any state, as after a restart of the reconciler.
   */
  ports(): ReconcileDependencies;
  reconcile(ports: ReconcileDependencies): Promise<ReconcileResult>;
  /** Runs reconciles until one reports this state and writes nothing. */
  until(state: string): Promise<ReconcileResult>;
}

/**
 * Returns the two TCP ports that lead to a pod's mysqld: `inside` for other members, and `outside` for the
 * reconciler. They differ when a test puts proxies in front of the server.
 */
type Front = (pod: Pod) => { readonly inside: number; readonly outside: number };

/** Each reconcile logs in to every member, so a long wait reconciles less often. */
const pauseMs = (elapsedMs: number): number => Math.min(400 + elapsedMs / 20, 1_000);

/** Returns an operator for one Mysql whose members are these pods. */
export function operatorOf(
  pods: readonly Pod[],
  front: Front = ({ port }) => ({ inside: port, outside: port }),
): Operator {
  const clock = () => new Date();
  const cluster = new EmbeddedCluster({ clock });
  cluster.installCrd();
  const { api } = cluster;
  const live = () => api.find(api.kindOf(API_VERSION, KIND), REF.namespace, REF.name);
  const ports = (): ReconcileDependencies => ({
    cluster: new KubernetesClient({ send: sendTo(handlerFor(api)), clock, instance: 'test' }),
    members: onRealServers(pods, front),
    clock,
    issue: samePair,
    ownImage: async () => 'operator:1',
    settings: someSettings(),
  });
  let mounted = '';
  let mountedSettings = '';
  const reconcileOnce = async (with_: ReconcileDependencies): Promise<ReconcileResult> => {
    const done = await reconcile(REF, with_, AbortSignal.timeout(30_000));
    // The reconciler tells the group's own transactions by its name, so give it that of the real servers.
    const data = { [SECRET_KEY.groupName]: btoa(ACCESS.groupName) };
    editObject(cluster, 'v1', 'Secret', { ...REF, name: secretName(REF.name) }, { data });
    cluster.settle();
    const config = api.find(api.kindOf('v1', 'ConfigMap'), REF.namespace, configMapName(REF.name));
    const request = (config && textAt(config, 'data', 'member-comparison')) ?? '';
    if (request !== mounted) await Promise.all(pods.map((pod) => pod.requestComparison(request)));
    mounted = request;
    const settings = (config && textAt(config, 'data', 'row-comparison')) ?? '';
    if (settings !== mountedSettings) await Promise.all(pods.map((pod) => pod.setRowComparison(settings)));
    mountedSettings = settings;
    return done;
  };
  const own = ports();
  return {
    serve: handlerFor(api),
    apply: (annotations = {}, spec = {}) =>
      applyMysql(cluster, REF, { size: pods.length, image: 'mysql:8.4', ...spec }, annotations),
    primary: () => (live()?.status as { primary?: string } | undefined)?.primary,
    status: () => live()?.status as MysqlStatus | undefined,
    labelled: () =>
      pods.find((_, ordinal) => {
        const object = api.find(api.kindOf('v1', 'Pod'), REF.namespace, podName(REF.name, ordinal));
        return object && textAt(object, 'metadata', 'labels', LABEL.role) === 'primary';
      }),
    ports,
    reconcile: reconcileOnce,
    until: async (state) => {
      let last: ReconcileResult | undefined;
      const settled = async () => {
        last = await reconcileOnce(own);
        return last.state === state && last.writes === 0 && last;
      };
      try {
        return await eventually(state, 120, settled, { pauseMs, isFatal: () => true });
      } catch (cause) {
        throw new Error(`not ${state}, but ${last?.state}: ${last?.message}`, { cause });
      }
    },
  };
}

/**
 * Redirects the reconciler's SQL calls to the real servers, in place of the addresses and accounts that the
 * embedded cluster has for its pods.
 */
function onRealServers(pods: readonly Pod[], front: Front): Members {
  const podOf = ({ ordinal }: Member): Pod => pods[ordinal] ?? assert.fail(`no pod ${ordinal}`);
  const real = (member: Member): Member => ({
    ...podOf(member).member,
    ...(member.isAdminPortClosed && { isAdminPortClosed: true }),
    ...(member.hasCutLink && { hasCutLink: true }),
    ...(member.recovery && { recovery: member.recovery }),
    ...(member.isGrowingIntoGroup && { isGrowingIntoGroup: true }),
  });
  const through = (side: 'inside' | 'outside') =>
    new MysqlMembers({
      portOf: (member) => front(podOf(member))[side],
      xcomPortOf: (member) => podOf(member).xcomPort,
      deadline: 5_000,
    });
  // Send group commands to the ports that members use among themselves (`inside`), because a join passes
  // those ports on as its seeds.
  const commands = through('inside');
  const reports = through('outside');
  return {
    report: (all, _, ...rest) => reports.report(all.map(real), ACCESS, ...rest),
    probeAdminPort: (member, _, peers, signal) =>
      commands.probeAdminPort(real(member), ACCESS, peers.map(real), signal),
    bootstrap: (member, _, data, signal) => commands.bootstrap(real(member), ACCESS, data, signal),
    join: (member, _, seeds, signal) => commands.join(real(member), ACCESS, seeds.map(real), signal),
    rebuild: (member, _, donor, signal) => commands.rebuild(real(member), ACCESS, real(donor), signal),
    leave: (member, _, signal) => commands.leave(real(member), ACCESS, signal),
    cancel: (member, _, signal) => commands.cancel(real(member), ACCESS, signal),
    endSessions: ({ on, wait }, _, signal) =>
      commands.endSessions(
        { on: on.map((one) => ({ ...one, member: real(one.member) })), wait },
        ACCESS,
        signal,
      ),
    setPrimary: (via, _, target, signal) => commands.setPrimary(real(via), ACCESS, target, signal),
    setReadOnly: (primary, _, readOnly, signal) =>
      commands.setReadOnly(real(primary), ACCESS, readOnly, signal),
    // Manage accounts through the ports for clients (`outside`), because these calls also log in as the
    // users.
    reviewAccounts: (primary, _, wanted, signal) =>
      reports.reviewAccounts(real(primary), ACCESS, wanted, signal),
    setUsers: (primary, _, wanted, signal) => reports.setUsers(real(primary), ACCESS, wanted, signal),
    setUpPooler: (primary, _, ...rest) => commands.setUpPooler(real(primary), ACCESS, ...rest),
  };
}
