/**
 * Evaluates the Prometheus alerts with promtool, and checks that each fires for the failures it describes and
 * for no others.
 */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import { requires } from '../support/requires.ts';

const run = promisify(execFile);
const PROMTOOL = process.env.PROMTOOL ?? 'promtool';
const withoutPromtool = requires(PROMTOOL, '--version');
const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly annotations: { readonly runbook_url: string };
}
const { spec } = parse(read('knative/monitoring/alerts.yaml')) as {
  readonly spec: { readonly groups: readonly { readonly rules: readonly Rule[] }[] };
};
const rules = spec.groups.flatMap((group) => group.rules);

/**
 * Maps each series to its value at every minute, in promtool's notation. The clock of promtool begins at 0,
 * and the alerts are checked after 75 minutes. That covers the windows of an hour, and every further minute
 * would cost an evaluation of all rules in each case.
 */
type Series = Readonly<Record<string, string>>;
const MINUTES = 75;
const always = (value: number): string => `${value}x${MINUTES}`;
/** Returns a constant timestamp that is this many minutes old when the alerts are evaluated. */
const since = (minutes: number): string => always((MINUTES - minutes) * 60);

const SHOP = 'namespace="web", name="shop"';
const condition = (type: string, status: string) =>
  `mysql_cluster_condition_since{${SHOP}, type="${type}", status="${status}"}`;
const DIFFERING = `mysql_cluster_restore_differing_tables{${SHOP}}`;
const LAST_CRASH = `mysql_cluster_member_last_crash{${SHOP}, member="shop-0", reason="OOMKilled"}`;
const waitTimeouts = (pod: string) => `mysql_pooler_wait_timeouts_total{${SHOP}, pod="${pod}"}`;
const RESYNC = 'namespace="mysql-operator", cronjob="mysql-operator-resync"';

const answers = (code: number) =>
  `http_client_request_duration_seconds_count{server_address="mysql-operator.mysql-operator.svc.cluster.local", http_response_status_code="${code}"}`;

const readyPods = (deployment: string) =>
  `kube_deployment_status_replicas_available{namespace="mysql-operator", deployment="${deployment}"}`;

/** Returns the kubelet's metrics for a volume with a capacity of 100 bytes. */
const volume = (claim: string, available: string): Series => ({
  [`kubelet_volume_stats_capacity_bytes{namespace="web", persistentvolumeclaim="${claim}"}`]: always(100),
  [`kubelet_volume_stats_available_bytes{namespace="web", persistentvolumeclaim="${claim}"}`]: available,
});

/** The metrics of a cluster that has been healthy for an hour. */
const HEALTHY: Series = {
  [`mysql_cluster_size{${SHOP}}`]: always(3),
  [`mysql_cluster_paused{${SHOP}}`]: always(0),
  [`mysql_cluster_created{${SHOP}}`]: always(0),
  [`mysql_cluster_generation{${SHOP}}`]: always(4),
  [`mysql_cluster_observed_generation{${SHOP}}`]: always(4),
  [`mysql_cluster_backup_info{${SHOP}, bucket="backups"}`]: always(1),
  [DIFFERING]: always(0),
  [condition('Ready', 'True')]: since(60),
  [condition('Available', 'True')]: since(60),
  [condition('Protected', 'True')]: since(60),
  'kube_statefulset_status_replicas_ready{namespace="web", statefulset="shop"}': always(3),
  [`kube_cronjob_info{${RESYNC}}`]: always(1),
  [`kube_cronjob_created{${RESYNC}}`]: always(0),
  [answers(204)]: `0+10x${MINUTES}`,
  // At every minute, the last successful resync was five minutes earlier.
  [`kube_cronjob_status_last_successful_time{${RESYNC}}`]: `-300+60x${MINUTES}`,
  'kube_pod_container_info{namespace="web", pod="shop-0", container="mysqld"}': always(1),
  'kube_pod_container_info{namespace="web", pod="shop-0", container="mysqld-agent"}': always(1),
  ...volume('data-shop-0', always(50)),
};
/** Returns the healthy metrics with some series replaced. A value of undefined removes a series. */
const but = (changes: Readonly<Record<string, string | undefined>>): Series =>
  Object.fromEntries(
    Object.entries({ ...HEALTHY, ...changes }).filter(
      (entry): entry is [string, string] => entry[1] !== undefined,
    ),
  );
const turned = (type: string, minutes: number) => ({
  [condition(type, 'True')]: undefined,
  [condition(type, 'False')]: since(minutes),
});
const sleeping = (phase: string) => ({
  ...turned('Available', 600),
  'kube_statefulset_status_replicas_ready{namespace="web", statefulset="shop"}': always(0),
  [`mysql_cluster_sleep_info{${SHOP}${phase && `, phase="${phase}"`}}`]: always(1),
});
const readyFor = (minutes: number, status: string, reason: string) => ({
  [condition('Ready', 'True')]: undefined,
  [`mysql_cluster_condition_since{${SHOP}, type="Ready", status="${status}", reason="${reason}"}`]:
    since(minutes),
});
const following = (channel: string, lag: string) => ({
  [`mysql_cluster_follow_info{${SHOP}, host="old", channel="${channel}"}`]: always(1),
  [`mysql_cluster_follow_lag_seconds{${SHOP}}`]: lag,
});
/** Returns a series that is absent until the last `minutes`, and then has the value. */
const lately = (minutes: number, value: number): string => `_x${MINUTES - minutes} ${value}x${minutes}`;

/**
 * Returns metric series in which the Mysql's Available condition turned from True to Unknown `minutes` ago,
 * while its pods still look Ready.
 */
const unknownFor = (minutes: number) => ({
  [condition('Available', 'True')]: `1x${MINUTES - minutes - 1} stale`,
  [condition('Available', 'Unknown')]: lately(minutes, 1),
});

const NOT_COMPARED = `mysql_cluster_row_comparison_info{${SHOP}, not_compared="app.t: it is locked"}`;

const CASES: readonly (readonly [string, Series, readonly string[]])[] = [
  ['a healthy cluster', HEALTHY, []],
  ['a table that cannot be compared', but({ [NOT_COMPARED]: always(1) }), ['MysqlRowsNotCompared']],
  ['a brief obstacle to the comparison', but({ [NOT_COMPARED]: lately(30, 1) }), []],
  [
    'an idle group that was last compared long ago',
    but({
      [`mysql_cluster_row_comparison_info{${SHOP}}`]: always(1),
      [`mysql_cluster_rows_equal_until{${SHOP}}`]: since(100_000),
    }),
    [],
  ],
  ['a secondary within its bound', but({ [`mysql_cluster_member_lag_seconds{${SHOP}}`]: always(120) }), []],
  [
    'a member whose volume hangs',
    but({ [`mysql_cluster_member_disk_info{${SHOP}, member="shop-0", disk="Stalled"}`]: always(1) }),
    ['MysqlDiskStalled'],
  ],
  [
    'a member whose volume is slow',
    but({ [`mysql_cluster_member_disk_info{${SHOP}, member="shop-0", disk="Slow"}`]: always(1) }),
    ['MysqlDiskSlow'],
  ],
  [
    'a primary that has had no secondary for two minutes',
    but({ [condition('SingleCopy', 'True')]: `_x${MINUTES - 2} 1x2` }),
    ['MysqlSingleCopy'],
  ],
  [
    'a secondary past its bound',
    but({ [`mysql_cluster_member_lag_seconds{${SHOP}, lagging="true"}`]: always(60) }),
    ['MysqlReplicaLagging'],
  ],
  [
    'a source that has stopped',
    but({
      [`mysql_source_condition_since{${SHOP}, type="Ready", status="False"}`]: since(7),
      [`mysql_source_lag_seconds{${SHOP}}`]: always(900),
    }),
    ['MysqlSourceNotReady'],
  ],
  [
    'a source whose sink is too slow',
    but({
      [`mysql_source_lag_seconds{${SHOP}}`]: always(900),
      [`mysql_source_streaming{${SHOP}}`]: always(1),
    }),
    ['MysqlSourceLagging'],
  ],
  [
    'a source that has just sent its first dead letter',
    but({ [`mysql_source_dead_letters_total{${SHOP}}`]: lately(5, 1) }),
    ['MysqlSourceDeadLetters'],
  ],
  [
    'a source whose dead letters are old',
    but({ [`mysql_source_dead_letters_total{${SHOP}}`]: always(3) }),
    [],
  ],
  ['a recent crash', but({ [LAST_CRASH]: since(10) }), ['MysqlMemberCrashed']],
  ['an old crash', but({ [LAST_CRASH]: since(70) }), []],
  ['a follower that keeps up', but(following('Running', always(30))), []],
  ['a follower that lags', but(following('Running', always(60))), ['MysqlFollowerLagging']],
  ['a follower that has lagged for a moment', but(following('Running', lately(3, 300))), []],
  ['a follower whose channel is broken', but(following('Broken', always(3600))), ['MysqlFollowBroken']],
  [
    'an outage of two minutes',
    but({ ...turned('Available', 2), [condition('Available', 'False')]: lately(2, 1) }),
    [],
  ],
  [
    'an outage of three minutes',
    but({ ...turned('Available', 3), [condition('Available', 'False')]: lately(3, 1) }),
    ['MysqlUnavailable'],
  ],
  ['members that have not answered for two minutes', but(unknownFor(2)), []],
  [
    'nodes that were lost three minutes ago, whose pods still look Ready',
    but(unknownFor(3)),
    ['MysqlUnavailable'],
  ],
  [
    'an outage of three minutes that was Unknown for the first two',
    but({
      ...unknownFor(3),
      [condition('Available', 'Unknown')]: `_x${MINUTES - 3} 1 1 stale`,
      [condition('Available', 'False')]: lately(1, 1),
    }),
    ['MysqlUnavailable'],
  ],
  ['a cluster that takes no writes', but(turned('Available', 10)), ['MysqlUnavailable']],
  [
    'a cluster without a ready pod, although the status says that all is well: the operator is gone, too',
    but({ 'kube_statefulset_status_replicas_ready{namespace="web", statefulset="shop"}': always(0) }),
    ['MysqlUnavailable'],
  ],
  [
    'a cluster that serves, although no pod is ready for the lack of its agent',
    but({
      'kube_statefulset_status_replicas_ready{namespace="web", statefulset="shop"}': always(0),
      [condition('Ready', 'True')]: undefined,
      [condition('Ready', 'False').replace('}', ', reason="AgentFailing"}')]: since(30),
    }),
    ['MysqlNotReady'],
  ],
  [
    'a cluster that hibernates',
    but({ ...turned('Available', 600), [`mysql_cluster_size{${SHOP}}`]: always(0) }),
    [],
  ],
  ['a cluster that is asleep', but({ ...sleeping('Asleep'), ...readyFor(60, 'True', 'Asleep') }), []],
  [
    'a cluster that is asleep with a refused user',
    but({ ...sleeping('Asleep'), ...readyFor(60, 'False', 'Asleep') }),
    ['MysqlNotReady'],
  ],
  [
    'a cluster that does not wake',
    but({ ...sleeping('Waking'), ...readyFor(10, 'False', 'FullOutage') }),
    ['MysqlUnavailable'],
  ],
  ['a cluster that could sleep, is awake and takes no writes', but(sleeping('')), ['MysqlUnavailable']],
  [
    'a cluster that has slept for hours and wakes',
    but({
      [condition('Available', 'True')]: undefined,
      [condition('Available', 'False')]: lately(2, (MINUTES - 600) * 60),
    }),
    [],
  ],
  [
    'a new cluster',
    but({ ...turned('Available', 5), ...turned('Ready', 5), [`mysql_cluster_created{${SHOP}}`]: since(5) }),
    [],
  ],
  ['a cluster that lacks a member for half an hour', but(turned('Ready', 30)), ['MysqlNotReady']],
  ['a cluster that lacks a member for a moment', but(turned('Ready', 5)), []],
  [
    'a cluster that was paused an hour ago',
    but({ ...turned('Ready', 60), [`mysql_cluster_paused{${SHOP}}`]: `0x${MINUTES - 60} 1x60` }),
    [],
  ],
  [
    'a change that nobody has looked at',
    but({ [`mysql_cluster_generation{${SHOP}}`]: always(5) }),
    ['MysqlSpecNotSeen'],
  ],
  [
    'a Mysql that nobody has ever looked at',
    but({ [`mysql_cluster_observed_generation{${SHOP}}`]: undefined }),
    ['MysqlSpecNotSeen'],
  ],
  ['a restore that differs', but({ [DIFFERING]: lately(3, 2) }), ['MysqlRestoreDiffers']],
  [
    'a difference that a new backup has cleared at once',
    but({ [DIFFERING]: `0x${MINUTES - 30} 2 0x30` }),
    ['MysqlRestoreDiffers'],
  ],
  ['a difference that was cleared over an hour ago', but({ [DIFFERING]: `2x5 0x${MINUTES - 5}` }), []],
  [
    'a pooler without pods',
    but({
      [`mysql_cluster_condition_since{${SHOP}, type="PoolerReady", status="False", reason="NoReadyPod"}`]:
        since(30),
    }),
    ['MysqlPoolerNotServing'],
  ],
  [
    'the pooler of a hibernated cluster',
    but({
      [`mysql_cluster_condition_since{${SHOP}, type="PoolerReady", status="False", reason="Hibernated"}`]:
        since(30),
    }),
    [],
  ],
  [
    'a wait that has run out in one pod of a pooler',
    but({ [waitTimeouts('a')]: `0x${MINUTES - 5} 1x5`, [waitTimeouts('b')]: always(0) }),
    ['MysqlPoolerWaitsTimedOut'],
  ],
  ['waits that ran out an hour ago', but({ [waitTimeouts('a')]: `0x${MINUTES - 60} 9x60` }), []],
  [
    'a pooler that has restarted since its waits ran out',
    but({ [waitTimeouts('a')]: `9x${MINUTES - 5} 0x5` }),
    [],
  ],
  ['backups that fail for hours', but(turned('Protected', 120)), ['MysqlBackupsNotCurrent']],
  [
    'a cluster that is to have no backups',
    but({ ...turned('Protected', 120), [`mysql_cluster_backup_info{${SHOP}, bucket="backups"}`]: undefined }),
    [],
  ],
  [
    'a resync that fails for half an hour',
    but({ [`kube_cronjob_status_last_successful_time{${RESYNC}}`]: since(30) }),
    ['MysqlResyncFailing'],
  ],
  [
    'a resync that has never succeeded',
    but({
      [`kube_cronjob_status_last_successful_time{${RESYNC}}`]: undefined,
      [`kube_cronjob_created{${RESYNC}}`]: since(30),
    }),
    ['MysqlResyncFailing'],
  ],
  [
    'an operator that was installed a moment ago',
    but({
      [`kube_cronjob_status_last_successful_time{${RESYNC}}`]: undefined,
      [`kube_cronjob_created{${RESYNC}}`]: since(5),
    }),
    [],
  ],
  [
    'a function that cannot answer the only event for hours',
    but({ [answers(204)]: always(100), [answers(504)]: lately(20, 1) }),
    ['MysqlEventsRefused'],
  ],
  [
    'a watcher without a ready pod',
    but({ [readyPods('mysql-operator-watcher')]: always(0) }),
    ['MysqlOperatorDown'],
  ],
  ['a reconciler that runs as a Deployment', but({ [readyPods('mysql-operator')]: always(1) }), []],
  [
    'a reconciler that Knative has scaled to zero',
    but({ [readyPods('mysql-operator-00001-deployment')]: always(0) }),
    [],
  ],
  ['a function that refuses one event among others', but({ [answers(503)]: lately(20, 1) }), []],
  ['a volume that is nearly full', but(volume('data-shop-0', always(5))), ['MysqlVolumeFilling']],
  [
    'metrics that have just come back, after a restart',
    {
      ...Object.fromEntries(
        Object.entries(HEALTHY).map(([series, values]) => [series, lately(3, Number.parseInt(values, 10))]),
      ),
      [`kube_cronjob_status_last_successful_time{${RESYNC}}`]: lately(3, (MINUTES - 5) * 60),
    },
    [],
  ],
  ['no metrics at all', {}, ['MysqlMetricsAbsent']],
  [
    'members without metrics of their Mysql: kube-state-metrics lacks our configuration',
    Object.fromEntries(Object.entries(HEALTHY).filter(([series]) => !series.startsWith('mysql_cluster_'))),
    ['MysqlMetricsAbsent'],
  ],
  [
    'the same for members without the container of the agent',
    Object.fromEntries(
      Object.entries(HEALTHY).filter(([series]) => !/^mysql_cluster_|mysqld-agent/.test(series)),
    ),
    ['MysqlMetricsAbsent'],
  ],
  [
    'an operator without any Mysql, beside the members of another one',
    {
      ...Object.fromEntries(
        Object.entries(HEALTHY).filter(
          ([series]) => !/^(mysql_cluster|kube_(pod|statefulset))_/.test(series),
        ),
      ),
      'kube_pod_container_info{namespace="web", pod="moco-0", container="mysqld"}': always(1),
      'kube_pod_container_info{namespace="web", pod="moco-0", container="agent"}': always(1),
    },
    [],
  ],
  ['a full volume of somebody else', but(volume('data-kafka-0', always(5))), []],
  [
    'a new member whose clone fills half of its volume',
    but(volume('data-shop-1', `_ 100-5x10 50x${MINUTES - 10}`)),
    [],
  ],
];

describe('the alerts', () => {
  test('each alert links to its own runbook section in the docs, and has a test case in which it fires', () => {
    const page = read('docs/user/monitoring.md').toLowerCase();
    for (const { alert, annotations } of rules) {
      assert.ok(annotations.runbook_url.endsWith(`#${alert.toLowerCase()}`), alert);
      assert.ok(page.includes(`## ${alert.toLowerCase()}\n`), alert);
    }
    const tested = new Set(['MysqlPausedLong', ...CASES.flatMap(([, , fires]) => fires)]);
    assert.deepEqual([...tested].sort(), rules.map(({ alert }) => alert).sort());
  });

  test('the alerts use only those mysql_cluster_ series that state-metrics.yaml defines', () => {
    const { spec: states } = parse(read('knative/monitoring/state-metrics.yaml'));
    const made = states.resources[0].metrics.map(({ name }: { name: string }) => `mysql_cluster_${name}`);
    const named = rules.flatMap(({ expr }) => expr.match(/mysql_cluster_\w+/g) ?? []);
    for (const name of named) assert.ok(made.includes(name), name);
  });

  test('promtool fires exactly the expected alerts for each set of sample metrics', {
    skip: withoutPromtool,
  }, async () => {
    const folder = mkdtempSync(join(tmpdir(), 'alerts-'));
    const paused = { [`mysql_cluster_paused{${SHOP}}`]: `1x${25 * 60}` };
    const all = [
      ...CASES,
      ['a cluster that is paused for a day', paused, ['MysqlPausedLong', 'MysqlMetricsAbsent']] as const,
    ];
    const tests = all.map(([name, series, fires]) => ({
      name,
      interval: '1m',
      input_series: Object.entries(series).map(([one, values]) => ({ series: one, values })),
      promql_expr_test: [
        {
          expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
          eval_time: `${series === paused ? 25 * 60 : MINUTES}m`,
          exp_samples: fires.map((alertname) => ({ labels: `{alertname="${alertname}"}`, value: 1 })),
        },
      ],
    }));
    // Both files must be YAML, and JSON is valid YAML.
    writeFileSync(join(folder, 'rules.yaml'), JSON.stringify(spec));
    const fileOf = (interval: string, some: typeof tests): string => {
      const file = join(folder, `every-${interval}.yaml`);
      const whole = { rule_files: ['rules.yaml'], evaluation_interval: interval, tests: some };
      writeFileSync(file, JSON.stringify(whole));
      return file;
    };
    // The last case lasts a whole day, so its rules are evaluated less often.
    const files = [fileOf('1m', tests.slice(0, -1)), fileOf('30m', tests.slice(-1))];
    try {
      await run(PROMTOOL, ['test', 'rules', ...files], { env: { ...process.env, GOGC: '400' } });
    } catch (error) {
      const { stdout, stderr } = error as { stdout: string; stderr: string };
      assert.fail(stdout + stderr);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});
