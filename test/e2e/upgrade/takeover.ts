/** Records the pods, Secrets and status fields that an operator upgrade must leave unchanged. */

import { basename, join } from 'node:path';
import { conditionOf } from '../../../src/api/mysql.ts';
import { checkOut } from '../../support/release.ts';
import type { E2eTest } from '../support/e2e.ts';
import { pollCluster } from '../support/kubectl.ts';
import { routesItself } from '../support/members.ts';
import { suite } from '../support/names.ts';
import { install, releasedImage, writeOverlay } from '../support/operator.ts';

/** Returns the name, uid and restart count of each member pod, which reveal a replacement or a restart. */
export async function members(at: E2eTest) {
  const pods = await at.list('pod', 'app=mysql');
  return pods
    .filter(({ metadata }) => metadata.labels['statefulset.kubernetes.io/pod-name'])
    .map(
      ({ metadata, status }) =>
        `${metadata.name} ${metadata.uid} ${status.containerStatuses[0].restartCount}`,
    )
    .sort();
}

/**
 * Returns the paths of all fields that have a value, such as `tls.notAfter`. A list's items share one path.
 */
const fieldsOf = (value: unknown, path = ''): readonly string[] => {
  if (Array.isArray(value)) return [...new Set(value.flatMap((one) => fieldsOf(one, `${path}[]`)))];
  if (typeof value !== 'object' || value === null) return [path];
  return Object.entries(value).flatMap(([key, child]) => fieldsOf(child, `${path}.${key}`));
};

/**
 * Returns the paths of the status fields of all Mysqls, once their agents have been replaced. Until then,
 * `status.resync` only requests the next reconcile, and lacks its other fields.
 */
export async function statusFields(at: E2eTest) {
  const mysqls = await pollCluster('no agent is being replaced', 300, async () => {
    const all = await at.list('mysql');
    return all.every(({ status }) => conditionOf(status, 'Progressing')?.reason !== 'ReplacingAgents') && all;
  });
  return mysqls.flatMap(({ metadata, status }) => fieldsOf(status, metadata.name)).sort();
}

/**
 * Returns whether the members update their pods' role labels themselves in a failover, which pods created by
 * the first operator releases cannot. If they do, it waits until they have confirmed that.
 */
export async function hasMemberRouting(at: E2eTest, name: string): Promise<boolean> {
  if (!(await at.get('mysql', name)).status.routing) return false;
  await routesItself(at, name);
  return true;
}

/** Returns the data of this Mysql's Secrets by name, except for the members' ServiceAccount token. */
export async function secretsOf(at: E2eTest, name: string): Promise<Record<string, Record<string, string>>> {
  const secrets = await at.list('secret', `mysql.example.com/cluster=${name}`);
  return Object.fromEntries(
    secrets
      .filter(({ metadata }) => metadata.name !== `${name}.mysql-agent`)
      .map(({ metadata, data }) => [metadata.name, data]),
  );
}

let looks = 0;

/**
 * Triggers reconciles by changing a dummy annotation, until a reconcile of each Mysql writes nothing.
 * `states` gives the expected state of the Mysqls that should not be Healthy.
 */
export async function allSettled(
  at: E2eTest,
  names: readonly string[],
  states: Readonly<Record<string, string>> = {},
): Promise<void> {
  await pollCluster('a pass over each Mysql that writes nothing', 180, async () => {
    looks += 1;
    const known = at.reconciles().length;
    await at.kubectl('annotate', '--overwrite', 'mysql', '--all', `test/look=${looks}`);
    await pollCluster('a pass over each Mysql', 60, async () => {
      const seen = at.reconciles().slice(known);
      return names.every((name) => seen.some(({ cluster }) => cluster.endsWith(`/${name}`)));
    });
    return at
      .reconciles()
      .slice(known)
      .every(
        ({ cluster, state, writes }) => state === (states[basename(cluster)] ?? 'Healthy') && writes === 0,
      );
  });
}

/**
 * Installs an earlier release of the operator, by default the one that --from names. Returns its files and
 * its overlay.
 */
export async function installReleased(from = suite().from): Promise<{ release: string; before: string }> {
  const release = checkOut(from);
  const work = join(release, '.cache/upgrade');
  const before = writeOverlay(join(work, 'overlay'), releasedImage(work, release));
  await install(before);
  return { release, before };
}
