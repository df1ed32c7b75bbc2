/**
 * `npm run bench:source` measures a MysqlSource's program: its speed and memory, or its events under faults.
 */
import { join } from 'node:path';
import { serveCluster } from '../../src/dev/fakes/serve-cluster.ts';
import { Misused, runScriptCli, type Values, wholeNumber } from '../../src/tools/script-cli-runner.ts';
import { Machine } from '../mysqld/support/group.ts';
import { INSTALLED } from '../mysqld/support/installation.ts';
import { prepareForSources } from '../mysqld/support/source/rig.ts';
import { temporaryFolder } from '../support/folder.ts';
import { useProgramBundles } from '../support/test-bundles.ts';
import { countFaults } from './source/faults.ts';
import { type Sender, startDebezium, startSource } from './source/senders.ts';
import { BenchSink } from './source/sink.ts';
import { measureSpeed, ORDERS_TABLE } from './source/speed.ts';

const HELP = `npm run bench:source -- [options]

Measures the events a second, the time from sending COMMIT to the sink, and the peak memory, on a standalone server with a sink
that takes one event at a time. Prints a line of JSON. This needs Linux.

  --rows N        the rows of the backlog, in transactions of ten (50000)
  --megabytes N   the size of the one large transaction at the end (1000)
  --debezium      also measure Debezium's embedded engine, which needs Maven and Java 17
  --failovers N   instead, write the rows to a group of three while its primary and the source are each killed N times, and
                  count the events that are lost, wrong or out of order
  --help          this text`;

const OPTIONS = {
  rows: { type: 'string', default: '50000' },
  megabytes: { type: 'string', default: '1000' },
  debezium: { type: 'boolean', default: false },
  failovers: { type: 'string' },
} as const;

async function compare(rows: number, megabytes: number, debeziumFolder: string | undefined): Promise<object> {
  await using machine = await Machine.onDisk();
  machine.settings = ['innodb_buffer_pool_size=512M', 'loose_innodb_redo_log_capacity=512M'];
  const server = await machine.started(0);
  await server.sql('SET GLOBAL read_only = OFF', 'CREATE DATABASE app', ORDERS_TABLE);
  await prepareForSources(server);
  await using served = await serveCluster();
  await using sink = await BenchSink.start();
  const measure = async (name: string, started: Sender) => {
    await using sender = started;
    console.error(`… measuring ${name}`);
    return await measureSpeed(server, sink, sender, rows, megabytes);
  };
  const source = await measure('the source', startSource(served, [server], server.port, sink.url));
  if (!debeziumFolder) return { source };
  const debezium = await measure('Debezium', await startDebezium(debeziumFolder, server, sink.url));
  return { source, debezium, ratio: source.eventsPerSecond / debezium.eventsPerSecond };
}

async function main(values: Values<typeof OPTIONS>): Promise<void> {
  const rows = wholeNumber('rows', values.rows);
  if (rows % 10 !== 0) throw new Misused('--rows must be a multiple of ten');
  console.log(`MySQL ${INSTALLED?.version}`);
  using folder = temporaryFolder();
  await useProgramBundles(folder.path);
  const figures = values.failovers
    ? await countFaults(rows, wholeNumber('failovers', values.failovers))
    : await compare(
        rows,
        wholeNumber('megabytes', values.megabytes),
        values.debezium ? join(folder.path, 'debezium') : undefined,
      );
  console.log(
    JSON.stringify(figures, (_, value) => (typeof value === 'number' ? Number(value.toFixed(2)) : value)),
  );
}

await runScriptCli({ help: HELP, options: OPTIONS, main });
