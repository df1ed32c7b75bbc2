/**
 * `npm run bench:accounts` measures the time of a no-op reconcile and a member's idle CPU use for a Mysql
 * with hundreds of MySQL accounts, and compares them with an earlier commit of the operator.
 */
import assert from 'node:assert/strict';
import { mkdtempDisposableSync, readdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { currentReadyCondition } from '../../src/api/database.ts';
import { Misused, runScriptCli, type Values, wholeNumber } from '../../src/tools/script-cli-runner.ts';
import { noMysqld } from '../mysqld/support/installation.ts';
import { mysqlManifest } from '../mysqld/support/status/shop.ts';
import { Platform } from '../mysqld/support/teams/platform.ts';
import { aDatabase } from '../support/databases.ts';
import { eventually } from '../support/eventually.ts';
import { checkOut, RELEASED } from '../support/release.ts';
import { ROOT } from '../support/run-files.ts';
import { cpuOf } from './cpu.ts';

const HELP = `npm run bench:accounts -- [options]

Runs the operator of the working tree and that of an earlier commit side by side, each with one real member and many accounts. Measures no-op
reconciles in alternating turns, and then the CPU time of both members at rest. Prints the figures and their ratios as JSON. Fails if a no-op
reconcile writes to the API or to MySQL.

  --before REF    the commit to compare with (${RELEASED})
  --databases N   MysqlDatabases (500)
  --users N       in spec.users (50)
  --turns N       of ten reconciles each (15)
  --seconds N     at rest (120)
  --help          this text`;

const OPTIONS = {
  before: { type: 'string', default: RELEASED },
  databases: { type: 'string', default: '500' },
  users: { type: 'string', default: '50' },
  turns: { type: 'string', default: '15' },
  seconds: { type: 'string', default: '120' },
} as const;

const RECONCILES_PER_TURN = 10;
/**
 * How long to wait before measuring, so that the agent has finished reacting to the new MySQL accounts and
 * has scanned the tables.
 */
const SETTLE_MS = 15_000;

async function install(platform: Platform, databases: number, users: number) {
  const declared = Array.from({ length: users }, (_, id) => ({
    name: `user${id}`,
    readWrite: ['shop_prod'],
  }));
  platform.apply(mysqlManifest('db', { databases: [{ name: 'shop_prod' }], users: declared }));
  await platform.settle('db');
  for (let id = 0; id < databases; id += 1)
    platform.apply(aDatabase(`default/team${id}`, { name: `team_${id}` }));
  await eventually('all MysqlDatabases are Ready', 900, async () => {
    await platform.reconcile('db');
    return platform.list('MysqlDatabase').every((one) => currentReadyCondition(one)?.status === 'True');
  });
  await platform.settle('db');
  const file = String((await platform.sql('db', 'SELECT @@pid_file AS file'))[0]?.file);
  return { platform, server: Number(readFileSync(file, 'utf8')), agent: agentOf(dirname(file)) };
}
type Installed = Awaited<ReturnType<typeof install>>;

/**
 * Finds a member's agent process by the folder of mysqld's pid file, which is in the agent's environment.
 * Returns its process id.
 */
function agentOf(folder: string): number {
  const isAgent = (pid: string) => {
    try {
      const read = (file: string) => readFileSync(`/proc/${pid}/${file}`, 'utf8');
      return read('cmdline').includes('agent/main.ts') && read('environ').includes(folder);
    } catch {
      return false;
    }
  };
  return Number(readdirSync('/proc').find(isAgent) ?? assert.fail(`no agent uses ${folder}`));
}

/**
 * Runs ten no-op reconciles, and returns their average duration and average CPU time (operator plus mysqld)
 * in milliseconds.
 */
async function turn({ platform, server }: Installed) {
  const executed = async () => (await platform.sql('db', 'SELECT @@global.gtid_executed AS gtids'))[0]?.gtids;
  const cpu = () => 1_000 * (cpuOf(process.pid) + cpuOf(server));
  const [gtids, cpuBefore, start] = [await executed(), cpu(), performance.now()];
  for (let left = RECONCILES_PER_TURN; left > 0; left -= 1) assert.equal(await platform.reconcile('db'), 0);
  const [ms, cpuMs] = [performance.now() - start, cpu() - cpuBefore];
  assert.equal(await executed(), gtids);
  return { ms: ms / RECONCILES_PER_TURN, cpuMs: cpuMs / RECONCILES_PER_TURN };
}

const median = (all: readonly number[]) => all.toSorted((a, b) => a - b)[all.length >> 1] ?? Number.NaN;
const rounded = (value: number) => Number(value.toFixed(2));
const compared = (pairs: readonly (readonly [number, number])[]) => ({
  before: rounded(median(pairs.map(([before]) => before))),
  after: rounded(median(pairs.map(([, after]) => after))),
  ratio: rounded(median(pairs.map(([before, after]) => after / before))),
});

async function main(values: Values<typeof OPTIONS>): Promise<number> {
  const databases = wholeNumber('databases', values.databases, 0);
  const users = wholeNumber('users', values.users);
  const turns = wholeNumber('turns', values.turns);
  const seconds = wholeNumber('seconds', values.seconds);
  if (noMysqld) throw new Misused(noMysqld);
  await using earlier = await Platform.create(checkOut(values.before));
  // Two operators run in this process, and each names its temporary folder after the process id. Give the
  // second a different TMPDIR, so that the folders do not collide. Its path is short, because the operator
  // ignores one that leaves no room for the names of sockets.
  using folder = mkdtempDisposableSync('/tmp/bench-');
  process.env.TMPDIR = folder.path;
  await using current = await Platform.create(ROOT);
  console.error(`creating ${databases} MysqlDatabases and ${users} users on each`);
  const [before, after] = await Promise.all([
    install(earlier, databases, users),
    install(current, databases, users),
  ]);
  await pause(SETTLE_MS);

  const results: (readonly [Awaited<ReturnType<typeof turn>>, Awaited<ReturnType<typeof turn>>])[] = [];
  for (let done = 0; done < turns; done += 1) {
    console.error(`turn ${done + 1} of ${turns}`);
    const first = await turn(done % 2 ? after : before);
    const second = await turn(done % 2 ? before : after);
    results.push(done % 2 ? [second, first] : [first, second]);
  }

  console.error(`at rest for ${seconds} s`);
  await pause(SETTLE_MS);
  const cpu = ({ server, agent }: Installed) => (1_000 * (cpuOf(server) + cpuOf(agent))) / seconds;
  const start = [cpu(before), cpu(after)] as const;
  await pause(seconds * 1_000);
  const figures = {
    reconcileMs: compared(results.map(([a, b]) => [a.ms, b.ms])),
    reconcileCpuMs: compared(results.map(([a, b]) => [a.cpuMs, b.cpuMs])),
    restCpuMsPerSecond: compared([[cpu(before) - start[0], cpu(after) - start[1]]]),
  };
  console.log(JSON.stringify(figures));
  return 0;
}

await runScriptCli({ help: HELP, options: OPTIONS, main });
