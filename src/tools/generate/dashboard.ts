/** The Grafana dashboard. `npm run generate` writes it to dashboard.json, which Grafana reads. */
import type { Builder, Dataquery } from '@grafana/grafana-foundation-sdk/cog';
import * as common from '@grafana/grafana-foundation-sdk/common';
import { LegendDisplayMode, LegendPlacement, VisibilityMode } from '@grafana/grafana-foundation-sdk/common';
import {
  type Dashboard,
  DashboardBuilder,
  DatasourceVariableBuilder,
  MappingType,
  QueryVariableBuilder,
  RowBuilder,
  type ValueMapping,
  VariableRefresh,
} from '@grafana/grafana-foundation-sdk/dashboard';
import { DataqueryBuilder } from '@grafana/grafana-foundation-sdk/prometheus';
import * as statetimeline from '@grafana/grafana-foundation-sdk/statetimeline';
import * as timeseries from '@grafana/grafana-foundation-sdk/timeseries';

/** The width of a half-width panel, in Grafana's grid of 24 columns. */
const HALF = 12;
const THIRD = 8;

const PROMETHEUS = { type: 'prometheus', uid: '$datasource' };
const SELECTED_MYSQL = 'namespace="$namespace", name="$name"';
/** The label matcher for the requests that the event source's adapter sends to the reconciler. */
const SINK = 'server_address=~"mysql-operator\\\\..+"';

const query = (expr: string, legend: string): Builder<Dataquery> =>
  new DataqueryBuilder().datasource(PROMETHEUS).expr(expr).legendFormat(legend).range();

/**
 * Returns a PromQL query that is 1 while the condition `type` is True, and otherwise 0. It covers only the
 * Mysqls that the query `filter` returns.
 */
const conditionQuery = (type: string, filter: string): string => `
  max by (namespace, name) (
    mysql_cluster_condition_since{type="${type}", status="True"} > bool 0
    or mysql_cluster_condition_since{type="${type}", status!="True"} * 0
  )
  and on (namespace, name) ${filter}`;

const valueLabels = (no: string, yes: string, colourOfNo = 'red'): ValueMapping[] => [
  {
    type: MappingType.ValueToText,
    options: { 0: { text: no, color: colourOfNo, index: 0 }, 1: { text: yes, color: 'green', index: 1 } },
  },
];

/** Returns a state timeline panel, which shows states as coloured bars over time. */
const bars = (title: string, width: number, ...targets: Builder<Dataquery>[]) =>
  new statetimeline.PanelBuilder()
    .title(title)
    .datasource(PROMETHEUS)
    .targets(targets)
    .showValue(VisibilityMode.Never)
    .span(width)
    .height(8);

const lines = (title: string, width: number, ...targets: Builder<Dataquery>[]) =>
  new timeseries.PanelBuilder()
    .title(title)
    .datasource(PROMETHEUS)
    .targets(targets)
    .legend(
      new common.VizLegendOptionsBuilder()
        .displayMode(LegendDisplayMode.List)
        .placement(LegendPlacement.Bottom)
        .showLegend(true),
    )
    .min(0)
    .span(width)
    .height(8);

const variable = (name: string, metric: string) =>
  new QueryVariableBuilder(name)
    .datasource(PROMETHEUS)
    .query(`label_values(${metric}, ${name})`)
    .refresh(VariableRefresh.OnTimeRangeChanged);

export const dashboard: Dashboard = new DashboardBuilder('MySQL clusters')
  .uid('mysql-operator')
  .tags(['mysql'])
  .time({ from: 'now-24h', to: 'now' })
  .refresh('1m')
  .withVariable(new DatasourceVariableBuilder('datasource').label('Data source').type('prometheus'))
  .withVariable(variable('namespace', 'mysql_cluster_size'))
  .withVariable(variable('name', 'mysql_cluster_size{namespace="$namespace"}'))

  .withRow(new RowBuilder('All clusters'))
  .withPanel(
    bars(
      'Takes writes',
      HALF,
      query(
        conditionQuery(
          'Available',
          '(mysql_cluster_size > 0 unless on (namespace, name) mysql_cluster_sleep_info{phase="Asleep"})',
        ),
        '{{namespace}}/{{name}}',
      ),
    ).mappings(valueLabels('no or unknown', 'yes')),
  )
  .withPanel(
    bars(
      'Backups are current',
      HALF,
      query(conditionQuery('Protected', 'mysql_cluster_backup_info'), '{{namespace}}/{{name}}'),
    ).mappings(valueLabels('no', 'yes')),
  )

  .withPanel(
    bars(
      'Asleep',
      2 * HALF,
      query(
        'max by (namespace, name) (mysql_cluster_sleep_info{phase="Asleep"} or 0 * mysql_cluster_sleep_info)',
        '{{namespace}}/{{name}}',
      ),
    ).mappings(valueLabels('awake', 'asleep', 'blue')),
  )

  .withRow(new RowBuilder('$namespace/$name'))
  .withPanel(
    bars(
      'Primary member',
      THIRD,
      query(`max by (member) (mysql_cluster_member_info{${SELECTED_MYSQL}, role="PRIMARY"})`, '{{member}}'),
    ).mappings(valueLabels('', 'primary')),
  )
  .withPanel(
    lines(
      'Members',
      THIRD,
      query(`max(mysql_cluster_size{${SELECTED_MYSQL}})`, 'asked for'),
      query(
        `count(group by (member) (mysql_cluster_member_info{${SELECTED_MYSQL}, state="ONLINE"}))`,
        'ONLINE',
      ),
    ),
  )
  .withPanel(
    lines(
      'Volume usage',
      THIRD,
      query(
        '1 - max by (persistentvolumeclaim) (kubelet_volume_stats_available_bytes{namespace="$namespace", persistentvolumeclaim=~"data-$name-[0-9]+"} / kubelet_volume_stats_capacity_bytes)',
        '{{persistentvolumeclaim}}',
      ),
    )
      .unit('percentunit')
      .max(1),
  )

  .withRow(new RowBuilder('The operator'))
  .withPanel(
    lines(
      'Pods of the operator',
      THIRD,
      query(
        'sum(kube_deployment_status_replicas{namespace="mysql-operator", deployment=~"mysql-operator(-[0-9]+-deployment)?"})',
        'pods',
      ),
    ),
  )
  .withPanel(
    lines(
      'Events per minute, by response',
      THIRD,
      query(
        `60 * sum by (http_response_status_code) (rate(http_client_request_duration_seconds_count{${SINK}}[5m]))`,
        '{{http_response_status_code}}',
      ),
    ),
  )
  .withPanel(
    lines(
      'Time since the last successful resync',
      THIRD,
      query(
        'time() - max(kube_cronjob_status_last_successful_time{namespace="mysql-operator", cronjob="mysql-operator-resync"})',
        'age',
      ),
    ).unit('s'),
  )
  .build();
