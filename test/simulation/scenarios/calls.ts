/**
 * Intercepts the reconciler's calls to the Kubernetes API (`Cluster`) and to MySQL (`Members`), so that a
 * scenario can delay, fail or replace each call.
 */
import type { Cluster, Identity, Kind, KubernetesObject } from '../../../src/kubernetes/client-interface.ts';
import type { Member, Members } from '../../../src/mysql/members-interface.ts';

export interface Call {
  readonly port: 'cluster' | 'members';
  readonly verb: keyof Cluster | keyof Members;
  /** The call's object or member for traces, such as `StatefulSet db` or `db-0`. */
  readonly what: string;
  readonly namespace: string;
  readonly write: boolean;
}

/**
 * Performs an intercepted call of the reconciler. If `instead` is given, the call goes to that Kubernetes
 * client, for example one that serves stale reads.
 */
export type Go<T> = (instead?: Cluster) => Promise<T>;
export type Around = <T>(call: Call, go: Go<T>) => Promise<T>;

const nameOf = (object: KubernetesObject): string => object.metadata?.name ?? '';

export function interceptCluster(cluster: Cluster, around: Around): Cluster {
  const call = (
    verb: keyof Cluster,
    write: boolean,
    kind: Kind | 'Event',
    namespace: string,
    name: string,
  ): Call => ({ port: 'cluster', verb, write, namespace, what: `${kind} ${name}`.trim() });
  const about = (verb: keyof Cluster, { kind, namespace, name }: Identity): Call =>
    call(verb, true, kind, namespace, name);
  return {
    get: (kind, namespace, name, signal) =>
      around(call('get', false, kind, namespace, name), (on = cluster) =>
        on.get(kind, namespace, name, signal),
      ),
    getMetadata: (kind, namespace, name, signal) =>
      around(call('getMetadata', false, kind, namespace, name), (on = cluster) =>
        on.getMetadata(kind, namespace, name, signal),
      ),
    // Only the reconcile of a MysqlSource reads other kinds.
    getReferenced: (reference, signal) => cluster.getReferenced(reference, signal),
    list: (kind, namespace, labels, signal) =>
      around(call('list', false, kind, namespace, ''), (on = cluster) =>
        on.list(kind, namespace, labels, signal),
      ),
    // Paged lists are not intercepted, because only the resync uses them, and faults are injected only into
    // the reconciler's calls.
    pages: (kind, options, signal) => cluster.pages(kind, options, signal),
    events: (kind, namespace, name, signal) =>
      around(call('events', false, kind, namespace, name), (on = cluster) =>
        on.events(kind, namespace, name, signal),
      ),
    apply: (kind, object, live, signal) =>
      around(call('apply', true, kind, object.metadata?.namespace ?? '', nameOf(object)), (on = cluster) =>
        on.apply(kind, object, live, signal),
      ),
    create: (kind, object, signal) =>
      around(call('create', true, kind, object.metadata?.namespace ?? '', nameOf(object)), (on = cluster) =>
        on.create(kind, object, signal),
      ),
    applyStatus: (live, status, signal) =>
      around(about('applyStatus', live), (on = cluster) => on.applyStatus(live, status, signal)),
    patchMetadata: (live, marks, signal) =>
      around(about('patchMetadata', live), (on = cluster) => on.patchMetadata(live, marks, signal)),
    patchSpec: (live, patch, signal) =>
      around(about('patchSpec', live), (on = cluster) => on.patchSpec(live, patch, signal)),
    setImage: (pod, patch, signal) =>
      around(about('setImage', pod), (on = cluster) => on.setImage(pod, patch, signal)),
    delete: (live, ...rest) => around(about('delete', live), (on = cluster) => on.delete(live, ...rest)),
    announce: (announcement, signal) =>
      around(
        call('announce', true, 'Event', announcement.regarding.metadata.namespace ?? '', announcement.reason),
        (on = cluster) => on.announce(announcement, signal),
      ),
  };
}

export function interceptMembers(members: Members, around: Around): Members {
  const call = (verb: keyof Members, { host, name }: Member, write = true): Call => ({
    port: 'members',
    verb,
    write,
    namespace: host.split('.')[2] ?? '',
    what: name,
  });
  return {
    report: (all, access, signal) => {
      const [first] = all;
      return first
        ? around(call('report', first, false), () => members.report(all, access, signal))
        : members.report(all, access, signal);
    },
    probeAdminPort: (...args) => members.probeAdminPort(...args),
    bootstrap: (member, access, data, signal) =>
      around(call('bootstrap', member), () => members.bootstrap(member, access, data, signal)),
    join: (member, access, seeds, signal) =>
      around(call('join', member), () => members.join(member, access, seeds, signal)),
    rebuild: (member, access, donor, signal) =>
      around(call('rebuild', member), () => members.rebuild(member, access, donor, signal)),
    leave: (member, access, signal) =>
      around(call('leave', member), () => members.leave(member, access, signal)),
    endSessions: (which, access, signal) => {
      const last = which.on.at(-1);
      const end = () => members.endSessions(which, access, signal);
      return last ? around(call('endSessions', last.member), end) : end();
    },
    cancel: (member, access, signal) =>
      around(call('cancel', member), () => members.cancel(member, access, signal)),
    setPrimary: (via, access, target, signal) =>
      around(call('setPrimary', via), () => members.setPrimary(via, access, target, signal)),
    setReadOnly: (primary, access, readOnly, signal) =>
      around(call('setReadOnly', primary), () => members.setReadOnly(primary, access, readOnly, signal)),
    reviewAccounts: (...args) => members.reviewAccounts(...args),
    setUsers: (primary, access, wanted, signal) =>
      around(call('setUsers', primary), () => members.setUsers(primary, access, wanted, signal)),
    setUpPooler: (primary, ...rest) =>
      around(call('setUpPooler', primary), () => members.setUpPooler(primary, ...rest)),
  };
}
