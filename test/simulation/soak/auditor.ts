/**
 * Checks the soak test's simulated Mysqls. It records deleted PVCs, replaced Secret values and lost writes as
 * violations, and tells whether a Mysql has converged to its spec.
 */

import {
  API_VERSION,
  KIND,
  LABEL,
  type MysqlRef,
  podName,
  refKey,
} from '../../../src/api/object-names-labels-and-ports.ts';
import type { EmbeddedCluster } from '../../../src/dev/fakes/embedded-cluster.ts';
import { at, type JsonObject, textAt } from '../../../src/dev/fakes/kubernetes/index.ts';
import { forbidden } from '../scenarios/oracles.ts';
import { stateOf } from './turns.ts';

export class Auditor {
  readonly #cluster: EmbeddedCluster;
  readonly #violations = new Set<string>();

  constructor(cluster: EmbeddedCluster) {
    this.#cluster = cluster;
    cluster.api.onChange((change) => {
      for (const violation of forbidden(change, { deletesVolumes: false }))
        this.#violations.add(`${change.stored.namespace}: ${violation}`);
    });
  }

  /** The invariant violations so far, each listed once. */
  get violations(): readonly string[] {
    return [...this.#violations, ...this.#cluster.model.violations];
  }

  /**
   * Returns why the Mysql does not match its spec yet, or '' if it does. Also records lost acknowledged
   * writes as violations.
   */
  unrest(ref: MysqlRef): string {
    const { api, model } = this.#cluster;
    const mysql = api.find(api.kindOf(API_VERSION, KIND), ref.namespace, ref.name);
    if (!mysql) return 'it is not there';
    const size = Number(at(mysql, 'spec', 'size'));
    const wanted = size === 0 ? 'Hibernated' : 'Healthy';
    const state = stateOf(mysql);
    if (state !== wanted) return `its state is ${state ?? 'about an earlier spec'}: ${messageOf(mysql)}`;
    const servers = model.clusterOf(ref.namespace, ref.name);
    const online = servers.filter((server) => server.state === 'ONLINE' && server.hasMajority);
    if (servers.length !== size || online.length !== size)
      return `${online.length} of ${servers.length} servers are ONLINE, ${size} are wanted`;
    const pods = servers.map(({ pod }) => api.find(api.kindOf('v1', 'Pod'), ref.namespace, pod));
    // A terminating member is still ONLINE. The next fault would meet a group that is about to lose it.
    const terminating = pods.find((pod) => at(pod, 'metadata', 'deletionTimestamp'));
    if (terminating) return `${textAt(terminating, 'metadata', 'name')} is terminating`;
    const images = pods.map((pod) => at(pod, 'spec', 'containers')).map(imageOf);
    const image = textAt(mysql, 'spec', 'image');
    if (images.some((one) => one !== image)) return `its pods have ${images.join(', ')}, not ${image}`;
    const primaries = servers.filter((server) => server.role === 'PRIMARY').map(({ pod }) => pod);
    const labelled = pods
      .filter((pod) => textAt(pod, 'metadata', 'labels', LABEL.role) === 'primary')
      .map((pod) => textAt(pod, 'metadata', 'name'));
    if (primaries.join() !== labelled.join())
      return `${labelled.join() || 'nobody'} is labelled primary, ${primaries.join() || 'nobody'} is it`;
    const preferred = at(mysql, 'spec', 'primary');
    if (typeof preferred === 'number' && size > 0 && primaries[0] !== podName(ref.name, preferred))
      return `${primaries[0]} is the primary, ${podName(ref.name, preferred)} is wanted`;
    const lost = model.lostWrites(ref.namespace, ref.name);
    if (lost) this.#violations.add(`acknowledged writes of ${refKey(ref)} are lost: ${lost}`);
    return '';
  }
}

const imageOf = (containers: unknown): string | undefined =>
  (containers as JsonObject[] | undefined)?.map((one) => String(one.image))[0];

function messageOf(mysql: JsonObject): string {
  const conditions = (at(mysql, 'status', 'conditions') ?? []) as JsonObject[];
  return (
    textAt(
      conditions.find(({ type }) => type === 'Ready'),
      'message',
    ) ?? ''
  );
}
