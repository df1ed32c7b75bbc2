/**
 * Serves the pooler pod's status over HTTP, as JSON and as Prometheus metrics. It never queries a MySQL
 * server.
 */
import { createServer, type Server } from 'node:http';
import { PIN_REASONS, type PoolerReport, WAIT_CAUSES } from '../api/pooler-report.ts';

type Samples = number | readonly [label: string, all: object, counts: Readonly<Record<string, number>>];

function metric(name: string, help: string, samples: Samples): string[] {
  const full = `mysql_pooler_${name}`;
  const lines =
    typeof samples === 'number'
      ? [`${full} ${samples}`]
      : Object.keys(samples[1]).map((key) => `${full}{${samples[0]}="${key}"} ${samples[2][key] ?? 0}`);
  return [
    `# HELP ${full} ${help}`,
    `# TYPE ${full} ${name.endsWith('_total') ? 'counter' : 'gauge'}`,
    ...lines,
  ];
}

export const metricsOf = (report: PoolerReport): string =>
  [
    ...metric('clients', 'Connected clients.', report.clients),
    ...metric('server_connections', 'Open connections to the primary.', report.serverConnections),
    ...metric(
      'max_server_connections',
      "The pod's limit on connections to the primary.",
      report.maxServerConnections,
    ),
    ...metric('waiting_clients', 'Clients that wait for a server connection.', [
      'cause',
      WAIT_CAUSES,
      report.waiting,
    ]),
    ...metric('pinned_clients', 'Clients whose server connection cannot be shared.', [
      'reason',
      PIN_REASONS,
      report.pinned,
    ]),
    ...metric('handovers_total', 'Server connections taken from a client.', report.handovers),
    ...metric('wait_timeouts_total', 'Waits for a server connection that timed out.', report.waitTimeouts),
    '',
  ].join('\n');

export const statusServer = (report: () => PoolerReport): Server =>
  createServer(({ url }, response) => {
    if (url === '/metrics')
      response.setHeader('content-type', 'text/plain; version=0.0.4').end(metricsOf(report()));
    else response.setHeader('content-type', 'application/json').end(JSON.stringify(report()));
  });
