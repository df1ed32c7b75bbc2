/**
 * Generates the reference page on the metrics that kube-state-metrics exports for each Mysql, and on the
 * alerts.
 */
import { capital, table } from './markdown-table.ts';

/** The parts of knative/monitoring/state-metrics.yaml that the page shows. */
export interface StateMetrics {
  readonly spec: {
    readonly resources: readonly {
      readonly metricNamePrefix: string;
      readonly metrics: readonly {
        readonly name: string;
        readonly help?: string;
        readonly each: Readonly<Record<string, { readonly labelsFromPath?: object } | string>>;
      }[];
    }[];
  };
}

/** The parts of knative/monitoring/alerts.yaml that the page shows. */
export interface Alerts {
  readonly spec: {
    readonly groups: readonly {
      readonly rules: readonly {
        readonly alert: string;
        readonly labels: { readonly severity: string };
        readonly annotations: { readonly description?: string };
      }[];
    }[];
  };
}

export const metricsReferencePage = (
  { spec: { resources } }: StateMetrics,
  { spec: { groups } }: Alerts,
): string =>
  [
    '<!-- Generated from knative/monitoring by `npm run generate`: do not edit. -->',
    '# Metrics and alerts',
    '',
    'Setup: [Monitoring](../user/monitoring.md).',
    '',
    '## Series',
    '',
    'Each has the labels `namespace` and `name` of its Mysql or MysqlSource. Times are in seconds since 1970.',
    '',
    ...table(
      ['Series', 'Additional labels', 'Value'],
      resources.flatMap(({ metricNamePrefix, metrics: all }) =>
        all.map(({ name, help, each }) => [
          `\`${metricNamePrefix}_${name}\``,
          labelsOf(each).join(', '),
          capital(requireText(help, `the help of ${name}`)),
        ]),
      ),
    ),
    '',
    '## Alerts',
    '',
    ...table(
      ['Alert', 'Severity', 'Fires when'],
      groups.flatMap(({ rules }) =>
        rules.map(({ alert, labels, annotations }) => [
          `[${alert}](../user/monitoring.md#${alert.toLowerCase()})`,
          labels.severity,
          requireText(annotations.description, `the description of ${alert}`),
        ]),
      ),
    ),
    '',
  ].join('\n');

const labelsOf = (each: StateMetrics['spec']['resources'][number]['metrics'][number]['each']): string[] =>
  Object.values(each)
    .flatMap((part) => (typeof part === 'string' ? [] : Object.keys(part.labelsFromPath ?? {})))
    .map((label) => `\`${label}\``);

function requireText(text: string | undefined, what: string): string {
  if (!text)
    throw new Error(`${what} is missing in knative/monitoring: it is the line of the reference page`);
  return text;
}
