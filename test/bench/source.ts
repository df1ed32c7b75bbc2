/**
 * `npm run bench:source` measures a MysqlSource's program: its speed and memory, or its events under faults.
 */
import { join } from 'node:path';
import { Misused, runScriptCli, type Values, wholeNumber } from '../../src/tools/script-cli-runner.ts';
import { INSTALLED } from '../mysqld/support/installation.ts';
import { temporaryFolder } from '../support/folder.ts';
import { useProgramBundles } from '../support/test-bundles.ts';
import { compare } from './source/compare.ts';
import { countFaults } from './source/faults.ts';

const HELP = `npm run bench:source -- [options]

Measures the events a second of changes and of a backfill, the time from sending COMMIT to the sink, and the peak memory, on a
standalone server. The sink answers at once, and for one measurement with 64 open requests after 20 ms. Prints a line of JSON. This
needs Linux.

  --rows N          the rows of the backlog, in transactions of ten. A backfill sends twice as many (100000)
  --concurrency N,… the numbers of open requests to try (1,8,64)
  --megabytes N     the size of the one large transaction at the end (1000)
  --debezium        also measure Debezium's embedded engine, which needs Maven 3.10 and Java 25
  --failovers N     instead, send a table and its changes, the rows in all, from a group of three while its primary and the source
                    are each killed N times, and count the rows that are lost, wrong or out of order
  --help            this text`;

const OPTIONS = {
  rows: { type: 'string', default: '100000' },
  concurrency: { type: 'string', default: '1,8,64' },
  megabytes: { type: 'string', default: '1000' },
  debezium: { type: 'boolean', default: false },
  failovers: { type: 'string' },
} as const;

async function main(values: Values<typeof OPTIONS>): Promise<void> {
  const rows = wholeNumber('rows', values.rows);
  if (rows % 10 !== 0) throw new Misused('--rows must be a multiple of ten');
  console.log(`MySQL ${INSTALLED?.version}`);
  using folder = temporaryFolder();
  await useProgramBundles(folder.path);
  const figures = values.failovers
    ? await countFaults(rows, wholeNumber('failovers', values.failovers))
    : await compare(
        {
          rows,
          megabytes: wholeNumber('megabytes', values.megabytes),
          concurrencies: values.concurrency.split(',').map((one) => wholeNumber('concurrency', one)),
        },
        values.debezium ? join(folder.path, 'debezium') : undefined,
      );
  console.log(
    JSON.stringify(figures, (_, value) => (typeof value === 'number' ? Number(value.toFixed(2)) : value)),
  );
}

await runScriptCli({ help: HELP, options: OPTIONS, main });
