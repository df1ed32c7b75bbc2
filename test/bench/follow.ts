/**
 * `npm run bench:follow` measures migrations under writes, with the whole operator and real servers, and the
 * memory of a follower's initial copy.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { MysqlSpec } from '../../src/api/mysql.ts';
import { Misused, runScriptCli, type Values, wholeNumber } from '../../src/tools/script-cli-runner.ts';
import { assertEqualData, cutOver, fill, load, ROWS } from '../mysqld/support/cutover.ts';
import { noFollower } from '../mysqld/support/follower.ts';
import { Machine } from '../mysqld/support/group.ts';
import { INSTALLED } from '../mysqld/support/installation.ts';
import { programOf } from '../mysqld/support/job.ts';
import { MOVER, Outside } from '../mysqld/support/outside.ts';
import { seed } from '../mysqld/support/seed.ts';
import { Site } from '../mysqld/support/site.ts';
import { aSource, followOf } from '../mysqld/support/standby.ts';
import { spreadOf } from '../support/spread.ts';
import { noSysbench } from '../support/sysbench.ts';
import { applyRates } from './apply-rate.ts';
import { compareCopies } from './copy.ts';

const HELP = `npm run bench:follow -- [options]

Each round seeds a new follower of three members under sysbench writes, kills its primary, promotes it, and fails unless all members have
the source's checksums. Prints one JSON line for each measurement: seconds from the source's last write to the follower's first, or MiB.
MYSQLD_DIR names the follower's server, and MYSQLD_BEFORE_DIR that of a source outside. The defaults take half an hour.

  --only PART,…   outside (a server without RELOAD or BACKUP_ADMIN), standby (a Mysql, across its failover), memory (of a seed),
                  copy (of a seed, with its checksums, against mysqldump | mysql; seconds, CPU seconds and peak MiB),
                  apply (with one worker and with several: the lag every 10 s under load, and transactions a second of a backlog)
  --size N        members, for apply (3)
  --workload NAME of sysbench, for apply (oltp_read_write)
  --megabytes N,… for copy (500,5000)
  --rounds N      (10)
  --rows N,…      for memory (400000,4000000)
  --help          this text`;

const OPTIONS = {
  only: { type: 'string', default: 'outside,standby,memory' },
  megabytes: { type: 'string', default: '500,5000' },
  rounds: { type: 'string', default: '10' },
  rows: { type: 'string', default: '400000,4000000' },
  size: { type: 'string', default: '3' },
  workload: { type: 'string', default: 'oltp_read_write' },
} as const;

const tell = (figures: object): void =>
  console.log(
    JSON.stringify(figures, (_, value) => (typeof value === 'number' ? Number(value.toFixed(2)) : value)),
  );

interface Source {
  readonly port: number;
  readonly follow: NonNullable<MysqlSpec['follow']>;
  disturb(): Promise<unknown>;
  setReadOnly(readOnly: boolean): Promise<unknown>;
}

async function migrate(what: string, site: Site, source: Source, rounds: number): Promise<void> {
  const times: number[] = [];
  for (let round = 1; round <= rounds; round += 1) {
    {
      await using _writes = load(source.port, ROWS, 50);
      await site.apply('db', { follow: source.follow });
      await site.until('db', 'Following', /./, 240);
      await Promise.all([site.killPrimary('db'), source.disturb()]);
      await site.until('db', 'Following');
      times.push(await cutOver(site, 'db', source.port, () => source.setReadOnly(true)));
    }
    await assertEqualData(site, 'db', source.port);
    console.error(`… ${what} ${round} of ${rounds}: equal checksums, ${times.at(-1)?.toFixed(2)} s`);
    await Promise.all([site.remove('db'), source.setReadOnly(false)]);
  }
  tell({ what, ...spreadOf(times) });
}

async function outside(rounds: number): Promise<void> {
  await using site = await Site.create();
  await using server = await Outside.create();
  const { port } = server;
  await fill((statements) => server.sql(...statements), port);
  await site.setSecret('old', MOVER);
  const source: Source = {
    port,
    follow: { host: '127.0.0.1', port, credentialsSecret: 'old' },
    disturb: async () => undefined,
    setReadOnly: (readOnly) => server.sql(`SET GLOBAL read_only = ${readOnly}`),
  };
  await migrate(`outside, from ${server.version}`, site, source, rounds);
}

async function standby(rounds: number): Promise<void> {
  await using east = await Site.create();
  await using west = await Site.create();
  await aSource(east);
  const source: Source = {
    port: await east.port('db'),
    follow: await followOf(east, west),
    disturb: () => east.killPrimary('db').then(() => east.until('db', 'Healthy')),
    async setReadOnly(readOnly) {
      await east.patch('db', { readOnly });
      if (!readOnly) await east.until('db', 'Healthy');
    },
  };
  await migrate('standby', west, source, rounds);
}

async function memory(rows: number): Promise<void> {
  console.error(`… loading ${rows} rows`);
  await using server = await Outside.create();
  await using machine = await Machine.create();
  await fill((statements) => server.sql(...statements), server.port, rows);
  const pod = await machine.pod(0);
  await pod.prepare();
  const peaks: Record<string, number> = {};
  using _timer = setInterval(() => {
    for (const [name, mib] of peaksUnder(pod.pid)) peaks[name] = Math.max(peaks[name] ?? 0, mib);
    const [[, mib] = ['', 0]] = peaksUnder(programOf(pod)?.pid);
    peaks.program = Math.max(peaks.program ?? 0, mib);
  }, 100);
  const began = performance.now();
  await seed(pod, server.port, MOVER);
  const { mysqld, program } = peaks;
  tell({ what: 'memory', rows, seconds: (performance.now() - began) / 1_000, mysqld, program });
}

/** Returns the name and the peak resident MiB of a process and of each of its descendants. */
function peaksUnder(pid: number | undefined): (readonly [string, number])[] {
  try {
    const status = readFileSync(join('/proc', `${pid}`, 'status'), 'utf8');
    const children = readFileSync(join('/proc', `${pid}`, 'task', `${pid}`, 'children'), 'utf8');
    const [, name = '', kib = 0] = /^Name:\s+(\S+).*VmHWM:\s+(\d+)/s.exec(status) ?? [];
    // A server that starts through its own dynamic loader, as MySQL 9.7 does here, has the loader's name.
    const isServer = readFileSync(join('/proc', `${pid}`, 'cmdline'), 'utf8').includes('/mysqld\0');
    return [
      [isServer ? 'mysqld' : name, Number(kib) / 1_024],
      ...children.split(' ').filter(Boolean).map(Number).flatMap(peaksUnder),
    ];
  } catch {
    // The process has exited, so /proc no longer lists it.
    return [];
  }
}

async function main(values: Values<typeof OPTIONS>): Promise<void> {
  const rounds = wholeNumber('rounds', values.rounds);
  const sizes = values.rows.split(',').map((rows) => wholeNumber('rows', rows));
  const megabytes = values.megabytes.split(',').map((size) => wholeNumber('megabytes', size));
  const members = wholeNumber('size', values.size);
  const parts = new Map([
    ['outside', () => outside(rounds)],
    ['standby', () => standby(rounds)],
    [
      'apply',
      async () => {
        for await (const figures of applyRates(members, values.workload)) tell(figures);
      },
    ],
    [
      'copy',
      async () => {
        for (const size of megabytes) tell(await compareCopies(size));
      },
    ],
    [
      'memory',
      async () => {
        for (const rows of sizes) await memory(rows);
      },
    ],
  ]);
  const chosen = values.only.split(',').map((name) => {
    const part = parts.get(name);
    if (!part) throw new Misused(`--only takes ${[...parts.keys()].join(', ')}, not ${name}`);
    return part;
  });
  const lacking = noFollower || (values.only !== 'copy' && noSysbench);
  if (lacking) throw new Misused(lacking);
  console.log(`MySQL ${INSTALLED?.version}`);
  for (const part of chosen) await part();
}

await runScriptCli({ help: HELP, options: OPTIONS, main });
