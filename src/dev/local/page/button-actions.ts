/**
 * The actions behind the buttons of the status page. They change the cluster with the same requests that
 * kubectl would send.
 */
import { readFileSync } from 'node:fs';
import type { Mysql } from '../../../api/mysql.ts';
import { API_VERSION, backupName, KIND, type MysqlRef } from '../../../api/object-names-labels-and-ports.ts';
import type { EmbeddedCluster } from '../../fakes/embedded-cluster.ts';
import { type JsonObject, textAt } from '../../fakes/kubernetes/index.ts';
import { applyCommand, samplePath } from '../../paths.ts';

/**
 * Performs a button's action on a Mysql, and returns one line that describes what was done. If the action is
 * not possible, it throws an Error that tells the user what to do.
 */
export type ButtonAction = (ref: MysqlRef) => string | Promise<string>;

/** Connects to a Mysql's primary, and resolves to true if a server responded. */
export type Connect = (ref: MysqlRef) => Promise<boolean>;

const MAX_MEMBERS = 9;
/** How long the "Lose events" button stops the event source. */
const SOURCE_OUTAGE_MS = 60_000;

/** True for the Mysql that the sample manifests for a backup and a restore refer to. */
export const isSample = ({ namespace, name }: MysqlRef): boolean =>
  namespace === 'default' && name === 'mysql-sample';

export function buttonActions(
  cluster: EmbeddedCluster,
  connect: Connect,
  loseSource: (milliseconds: number) => Promise<void>,
): Readonly<Record<string, ButtonAction>> {
  const { api } = cluster;
  const kind = api.kindOf(API_VERSION, KIND);
  const live = ({ namespace, name }: MysqlRef): Mysql => {
    const found = api.find(kind, namespace, name);
    if (!found) throw new Error(`there is no Mysql ${namespace}/${name} any more`);
    return found as unknown as Mysql;
  };
  const change = ({ namespace, name }: MysqlRef, spec: JsonObject) =>
    api.patch(kind, namespace, name, 'merge', { spec });
  const resize = (ref: MysqlRef, by: number) => {
    const size = Math.min(MAX_MEMBERS, Math.max(0, live(ref).spec.size + by));
    change(ref, { size });
    return `kubectl scale mysql ${ref.name} --replicas ${size}`;
  };
  const sample = (file: string) => {
    cluster.applyYaml(readFileSync(samplePath(file), 'utf8'));
    return applyCommand(file);
  };
  return {
    kill: (ref) => {
      const primary = live(ref).status?.primary;
      if (!primary) throw new Error('there is no primary to kill: wait until there is one');
      api.delete(api.kindOf('v1', 'Pod'), ref.namespace, primary, { gracePeriodSeconds: 0 });
      return `kubectl delete pod ${primary} --force`;
    },
    grow: (ref) => resize(ref, 1),
    shrink: (ref) => resize(ref, -1),
    configure: (ref) => {
      const before = Number(live(ref).spec.config?.max_connections ?? 100);
      const config = { max_connections: `${before + 1}` };
      change(ref, { config });
      return `kubectl patch mysql ${ref.name} --type merge -p '${JSON.stringify({ spec: { config } })}'`;
    },
    sleep: (ref) => {
      const sleep = { afterIdle: '1m' };
      change(ref, { sleep });
      return `kubectl patch mysql ${ref.name} --type merge -p '${JSON.stringify({ spec: { sleep } })}'`;
    },
    connect: async (ref) => {
      const began = performance.now();
      if (!(await connect(ref))) throw new Error('no server has responded: check the status of the Mysql');
      return `The primary answered after ${((performance.now() - began) / 1_000).toFixed(1)} s.`;
    },
    'lose-source': async () => {
      await loseSource(SOURCE_OUTAGE_MS);
      return 'The event source is stopped for a minute. The reconciler finds missed changes at the next resync, or when a member notifies it.';
    },
    backup: (ref) => {
      const { namespace, name } = ref;
      if (!live(ref).spec.backup) {
        if (!isSample(ref)) throw new Error('this Mysql has no spec.backup: see docs/user/backup.md');
        return sample('mysql-backup.yaml');
      }
      const cronJob = api.find(api.kindOf('batch/v1', 'CronJob'), namespace, backupName(name));
      const spec = (cronJob?.spec as JsonObject | undefined)?.jobTemplate as JsonObject | undefined;
      if (!spec) throw new Error('the backup CronJob does not exist yet: try again shortly');
      const job = `${backupName(name)}-${Date.now().toString(36)}`;
      const metadata = { ...(spec.metadata as JsonObject), name: job };
      api.create(api.kindOf('batch/v1', 'Job'), namespace, { ...spec, metadata });
      return `kubectl create job ${job} --from=cronjob/${backupName(name)}`;
    },
    restore: (ref) => {
      const { status } = live(ref);
      if (!isSample(ref))
        throw new Error(
          `this button restores only mysql-sample: run kubectl mysql restore ${ref.name} ${ref.name}-copy -n ${ref.namespace}`,
        );
      if (!status?.backup?.lastSuccessfulBackup)
        throw new Error('there is no backup of mysql-sample yet: back it up first');
      const copy = api.find(kind, ref.namespace, 'mysql-copy');
      if (copy && textAt(copy, 'metadata', 'name'))
        throw new Error('mysql-copy is there already: kubectl delete mysql mysql-copy');
      return sample('mysql-restore.yaml');
    },
  };
}
