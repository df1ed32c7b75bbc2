/** `npm run bench:comparison` measures how soon the standing comparison finds a wrong row, and its cost. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { readValue } from '../../src/mysql/agent-protocol/agent-published-values.ts';
import { Misused, runScriptCli, type Values, wholeNumber } from '../../src/tools/script-cli-runner.ts';
import { Machine } from '../mysqld/support/group.ts';
import { INSTALLED, noMysqld } from '../mysqld/support/installation.ts';
import type { Pod } from '../mysqld/support/pod.ts';
import { answerOf } from '../mysqld/support/tables.ts';
import { eventually } from '../support/eventually.ts';
import { checkOut, FIRST_RELEASE_OF } from '../support/release.ts';
import { spreadOf } from '../support/spread.ts';
import { noSysbench, sysbench, WORKLOADS } from '../support/sysbench.ts';
import { type Bench, loadedData, memberPods } from './sql-servers.ts';
import { turn } from './sql-turns.ts';

const PARTS = ['detection', 'throughput', 'rest'];
/** The last release without the standing comparison. */
const BEFORE = FIRST_RELEASE_OF.sources;

const HELP = `npm run bench:comparison -- [options]

Runs three members with one sysbench table.
  detection   the time until the primary's agent reports a wrong row at the table's end, under oltp_read_write
  throughput  oltp_read_write with ÷ without the comparison, in alternating turns
  rest        the CPU time of idle members and their agents ÷ those of ${BEFORE}, side by side

  --only PART,…  (all)
  --rows N       4,000,000 rows are 1 GB (400000)
  --rate N       transactions a second during the detection (20)
  --rounds N     of the detection (3)
  --turns N      of the throughput (6)
  --seconds N    of each turn, and a quarter of the time at rest (15)
  --help         this text`;

const OPTIONS = {
  only: { type: 'string', default: PARTS.join() },
  rows: { type: 'string', default: '400000' },
  rate: { type: 'string', default: '20' },
  rounds: { type: 'string', default: '3' },
  turns: { type: 'string', default: '6' },
  seconds: { type: 'string', default: '15' },
} as const;

type Plan = Readonly<Record<Exclude<keyof typeof OPTIONS, 'only'>, number>>;

const oneTable = (rows: number) => ['--tables=1', `--table-size=${rows}`];
const MAX_SCAN_SECONDS = 7_200;

const findingsOf = async (primary: Pod) =>
  readValue((await answerOf(primary)).agent, 'row_comparison')?.secondaries ?? [];

/**
 * Each round gives a secondary an extra row just after a scan has ended, and so times the wait for the next
 * scan and the whole of it. The first round begins with the first scan.
 */
async function detection([primary = assert.fail(), secondary = assert.fail()]: readonly Pod[], plan: Plan) {
  const onlyThere = (statement: string) =>
    secondary.sql(
      'SET sql_log_bin = 0',
      'SET GLOBAL super_read_only = OFF',
      statement,
      'SET GLOBAL super_read_only = ON',
    );
  const untilDiffering = (count: number) =>
    eventually(
      `${count} secondaries differ`,
      MAX_SCAN_SECONDS,
      async () => (await findingsOf(primary)).filter((one) => one.count > 0).length === count,
      { pauseMs: () => 1_000 },
    );
  let isDone = false;
  const load = (async () => {
    for (let left = plan.rounds * MAX_SCAN_SECONDS; left > 0 && !isDone; left -= 5)
      await sysbench(primary.port, plan.rows, [
        ...WORKLOADS.readWrite,
        ...oneTable(plan.rows),
        `--rate=${plan.rate}`,
        '--time=5',
        'run',
      ]);
  })();
  const seconds: number[] = [];
  try {
    for (let round = 1; round <= plan.rounds; round += 1) {
      if (round > 1) await untilDiffering(0);
      const began = performance.now();
      await onlyThere(`INSERT INTO sbtest.sbtest1 (id) VALUES (${2 * plan.rows})`);
      await Promise.race([untilDiffering(1), load]);
      console.error(
        `… found after ${seconds[seconds.push(Math.round((performance.now() - began) / 1_000)) - 1]} s`,
      );
      await onlyThere(`DELETE FROM sbtest.sbtest1 WHERE id = ${2 * plan.rows}`);
    }
  } finally {
    isDone = true;
    await load;
  }
  return { seconds };
}

async function throughput(pods: readonly Pod[], { rows, turns, seconds }: Plan) {
  const run = (time: number) =>
    turn(
      pods.map(({ port }) => port),
      [...WORKLOADS.readWrite, ...oneTable(rows)],
      { rows, seconds: time, turns, workloads: [] },
    );
  async function rateWith(settings: object): Promise<number> {
    await pods[0]?.setRowComparison(JSON.stringify(settings));
    // The agent reads its settings within five seconds, and then first spends three seconds of saved time.
    await run(Math.min(seconds, 10));
    return run(seconds);
  }
  const ratios: number[] = [];
  for (let done = 0; done < turns; done += 1) {
    const [first, second] = done % 2 ? [{}, { timePercent: 0 }] : [{ timePercent: 0 }, {}];
    const rates = [await rateWith(first), await rateWith(second)];
    const [without = 0, compared = 0] = done % 2 ? rates.toReversed() : rates;
    console.error(`… ${compared.toFixed()} and ${without.toFixed()} transactions a second`);
    ratios.push(Number((compared / without).toFixed(3)));
  }
  await pods[0]?.setRowComparison('');
  const { median: ratio, least, most } = spreadOf(ratios);
  return { ratio, least, most };
}

/** Returns the nanoseconds that the servers and the agents have run. Clock ticks are too coarse at rest. */
async function runTimeOf(pods: readonly Pod[]): Promise<number> {
  const pids = await Promise.all(pods.map(async (pod) => [await pod.mysqldPid(), pod.agentPid]));
  return pids
    .flat()
    .flatMap((pid) => readdirSync(`/proc/${pid}/task`).map((task) => `/proc/${pid}/task/${task}/schedstat`))
    .reduce((sum, file) => sum + Number.parseInt(readFileSync(file, 'utf8'), 10), 0);
}

async function rest(bench: Bench, { seconds }: Plan) {
  const groups = [
    await memberPods(bench, { size: 3 }),
    await memberPods(bench, { size: 3, checkout: checkOut(BEFORE) }),
  ];
  await eventually('the first pass has ended', MAX_SCAN_SECONDS, async () => {
    const findings = await findingsOf(groups[0]?.[0] ?? assert.fail());
    return findings.filter(({ equalUntil }) => equalUntil).length === 2;
  });
  await pause(2 * seconds * 1_000);
  const earlier = await Promise.all(groups.map(runTimeOf));
  await pause(4 * seconds * 1_000);
  const [now = 0, before = 0] = (await Promise.all(groups.map(runTimeOf))).map(
    (time, at) => time - (earlier[at] ?? 0),
  );
  return {
    ratio: Number((now / before).toFixed(3)),
    percentOfCore: Number((now / 3 / (4 * seconds) / 1e7).toFixed(2)),
  };
}

async function main({ only, ...numbers }: Values<typeof OPTIONS>): Promise<void> {
  const parts = only.split(',');
  if (!parts.every((part) => PARTS.includes(part)))
    throw new Misused(`--only knows ${PARTS.join(', ')}, not ${only}`);
  const plan = Object.fromEntries(
    Object.entries(numbers).map(([name, text]) => [name, wholeNumber(name, text)]),
  ) as Plan;
  const lacking = noMysqld || noSysbench;
  if (lacking) throw new Misused(lacking);
  console.error(`… loading ${plan.rows} rows into MySQL ${INSTALLED?.version}`);
  await using machine = await Machine.onDisk();
  const data = await loadedData(machine, plan.rows, oneTable(plan.rows));
  const figures: Record<string, unknown> = { rows: plan.rows };
  if (parts.some((part) => part !== 'rest')) {
    await using cleanup = new AsyncDisposableStack();
    const pods = await memberPods({ machine, data, cleanup }, { size: 3 });
    if (parts.includes('detection')) figures.detection = await detection(pods, plan);
    if (parts.includes('throughput')) figures.throughput = await throughput(pods, plan);
  }
  await using cleanup = new AsyncDisposableStack();
  if (parts.includes('rest')) figures.rest = await rest({ machine, data, cleanup }, plan);
  console.log(JSON.stringify(figures));
}

await runScriptCli({ help: HELP, options: OPTIONS, main });
