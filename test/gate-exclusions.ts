/**
 * Lists the tests that the gate, which CI runs for every commit, leaves out, and why. Every other test is in
 * the gate. `test:all` runs the excluded ones too.
 */

interface Exclusion {
  readonly reason: string;
  readonly files: readonly string[];
}

export const EXCLUDED_FILES: readonly Exclusion[] = [
  {
    reason: 'They measure the archiver under sustained load, for three to seven minutes each.',
    files: ['test/mysqld/backup/archive-many.test.ts', 'test/mysqld/backup/archive-memory.test.ts'],
  },
  {
    reason: 'They add five minutes of backup variants. The gate backs up, archives and restores through S3.',
    files: [
      'test/mysqld/backup/archive.test.ts',
      'test/mysqld/backup/azure.test.ts',
      'test/mysqld/backup/backup-checks.test.ts',
      'test/mysqld/backup/binlog.test.ts',
      'test/mysqld/backup/unlogged-backup.test.ts',
    ],
  },
  {
    reason: 'They add ten minutes of follower variants. The gate seeds, fails over and promotes followers.',
    files: [
      'test/mysqld/follow/follow-blocked.test.ts',
      'test/mysqld/follow/follow-proof.test.ts',
      'test/mysqld/follow/follow-recreated.test.ts',
      'test/mysqld/follow/follow-standby.test.ts',
      'test/mysqld/follow/follow-unfenced.test.ts',
      'test/mysqld/follow/seed.test.ts',
    ],
  },
  {
    reason: 'They wait for idle periods and schedules. The gate has one whole cycle of sleeping and waking.',
    files: [
      'test/mysqld/sleep/idle.test.ts',
      'test/mysqld/source/start-source.test.ts',
      'test/mysqld/sleep/stopped.test.ts',
      'test/mysqld/sleep/wake-primary.test.ts',
    ],
  },
  {
    reason: 'It takes four backups and two restores. The gate has the same faults with simulated members.',
    files: ['test/mysqld/backup/lost-objects.test.ts'],
  },
  {
    reason: 'They wait for real backoffs and hung servers, for two to six minutes each.',
    files: [
      'test/mysqld/group/failed-start.test.ts',
      'test/mysqld/group/hang.test.ts',
      'test/mysqld/pod/scripts.test.ts',
    ],
  },
  {
    reason: 'Each takes minutes, and combines features that the gate tests separately.',
    files: [
      'test/mysqld/accounts/tenants-moved.test.ts',
      'test/mysqld/agent/tables-long.test.ts',
      'test/mysqld/config/defaults-group.test.ts',
      'test/mysqld/pooler/pooler-restore.test.ts',
      'test/mysqld/upgrade/upgrade-growth.test.ts',
    ],
  },
  {
    reason: 'They take three minutes each. The gate tests npm start and the package with modelled servers.',
    files: ['test/mysqld/pod/install.test.ts', 'test/mysqld/pod/start.test.ts'],
  },
  {
    reason: 'They add six minutes, and the failure model depends on none of them alone.',
    files: [
      'test/mysqld/agent/agent-container.test.ts',
      'test/mysqld/config/config-group.test.ts',
      'test/mysqld/config/session-memory.test.ts',
      'test/mysqld/group/reserved-connection.test.ts',
      'test/mysqld/pod/exporter.test.ts',
      'test/mysqld/pooler/pooler-follower.test.ts',
      'test/mysqld/pooler/pooler.test.ts',
    ],
  },
  {
    reason: 'They need the applications of test/env/apps.sh, which the gate does not install.',
    files: [
      'test/apps/group.test.ts',
      'test/apps/keycloak.test.ts',
      'test/apps/one-member.test.ts',
      'test/apps/pooler-drivers.test.ts',
      'test/apps/test-database.test.ts',
    ],
  },
  {
    reason: 'They test the benchmarks and the checker. The gate runs one round of the checker in test:tools.',
    files: [
      'test/bench/benchmarks.test.ts',
      'test/linearizability/checker.test.ts',
      'test/linearizability/register.test.ts',
    ],
  },
  {
    reason: 'It needs an image of Prometheus in the cluster, which the gate does not load.',
    files: ['test/e2e/monitoring/metrics-and-alerts.test.ts'],
  },
  {
    reason: 'They run one at a time, and many wait for scale to zero. The gate uses the embedded Knative.',
    files: [
      'test/e2e/operator/adapter.test.ts',
      'test/e2e/operator/chosen-namespaces.test.ts',
      'test/e2e/operator/function.test.ts',
      'test/e2e/operator/install.test.ts',
      'test/e2e/operator/many.test.ts',
      'test/e2e/operator/missed.test.ts',
      'test/e2e/operator/mysql.test.ts',
      'test/e2e/operator/objects.test.ts',
      'test/e2e/operator/tutorial.test.ts',
      'test/e2e/operator/wake.test.ts',
    ],
  },
  {
    reason: 'Each replaces the operator under running members, which takes minutes. The gate does so once.',
    files: [
      'test/e2e/upgrade/agents.test.ts',
      'test/e2e/upgrade/mixed.test.ts',
      'test/e2e/upgrade/modes.test.ts',
      'test/e2e/upgrade/pooler.test.ts',
      'test/e2e/upgrade/source.test.ts',
      'test/e2e/upgrade/upgrade.test.ts',
      'test/e2e/upgrade/volumes.test.ts',
    ],
  },
  {
    reason: 'They need CLUSTER_CUT or enforced NetworkPolicies, which not every cluster of the gate has.',
    files: ['test/e2e/faults/network.test.ts', 'test/e2e/faults/policies.test.ts'],
  },
  {
    reason: 'They run one at a time, and the whole suite takes over an hour for each image.',
    files: [
      'test/e2e/faults/accepted-loss.test.ts',
      'test/e2e/faults/delete-and-reapply.test.ts',
      'test/e2e/faults/application.test.ts',
      'test/e2e/faults/archive.test.ts',
      'test/e2e/faults/backup.test.ts',
      'test/e2e/faults/create.test.ts',
      'test/e2e/faults/disk.test.ts',
      'test/e2e/faults/dump.test.ts',
      'test/e2e/faults/eviction.test.ts',
      'test/e2e/faults/hibernation.test.ts',
      'test/e2e/faults/job-placement.test.ts',
      'test/e2e/faults/routine-operations.test.ts',
      'test/e2e/faults/platform.test.ts',
      'test/e2e/faults/pool.test.ts',
      'test/e2e/faults/register.test.ts',
      'test/e2e/faults/sleep.test.ts',
      'test/e2e/faults/minimum-memory.test.ts',
      'test/e2e/faults/source.test.ts',
      'test/e2e/faults/source-index.test.ts',
      'test/e2e/faults/standby.test.ts',
    ],
  },
];

/**
 * The reasons why the per-commit CI run leaves out single tests of test/e2e/faults, by each test's short
 * name.
 */
export const EXCLUDED_FAULTS: Readonly<Record<string, string>> = {
  'pause-primary': 'The gate pauses a primary on real servers, which needs no cluster.',
  'two-gone': 'The gate accepts a loss of members on real servers, which needs no cluster.',
  'without-crd': 'It removes a CRD from the installation that the other tests share.',
  'node-cable': 'It repeats node-power, which takes over two minutes, with a network fault.',
  'no-knative-power': 'It repeats node-power with Knative scaled to zero.',
  'no-knative-cable': 'It repeats node-power with a network fault and Knative scaled to zero.',
  'pooled-power': 'It repeats the loss of a node, with clients behind the pooler.',
  'node-dead': 'It installs another overlay, and waits until Kubernetes evicts the pods of a lost node.',
};

export const isGated = (file: string): boolean => !EXCLUDED_FILES.some(({ files }) => files.includes(file));
