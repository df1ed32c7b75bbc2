/**
 * The fault benchmark: measures how soon a Mysql on a real cluster accepts writes after one fault or two
 * overlapping faults. It also checks that no member, and no restore, lacks an acknowledged write.
 */

import assert from 'node:assert/strict';
import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { reachesArchive } from '../../../src/controller/features/backup/desired-automatic-backup-triggers.ts';
import { contains, parseGtidSet } from '../../../src/mysql/gtid.ts';
import { Misused } from '../../../src/tools/script-cli-runner.ts';
import { ailingVolumes } from '../../e2e/support/ailments.ts';
import { archiverStatusOf } from '../../e2e/support/archive.ts';
import { type E2eTest, saveLogs } from '../../e2e/support/e2e.ts';
import { kubectl, pollCluster } from '../../e2e/support/kubectl.ts';
import { inLoggedNamespace } from '../../e2e/support/logged-namespace.ts';
import { local, podsOf, primaryOf } from '../../e2e/support/members.ts';
import { NAMESPACE, suite } from '../../e2e/support/names.ts';
import { firstNode, memberNodes, nodeNames, onlyOn } from '../../e2e/support/nodes.ts';
import { s3In } from '../../e2e/support/s3.ts';
import { realMysql } from '../../e2e/support/samples.ts';
import { spreadOf } from '../../support/spread.ts';
import { clusterWorkload } from '../../workload/cluster.ts';
import { figuresOf } from '../../workload/history.ts';
import { JOBS_BESIDE_FAULTS } from '../../workload/rounds.ts';
import type { Workload, WorkloadOptions } from '../../workload/workload.ts';
import { type Ledger, openLedger } from './ledger.ts';
import { createMysql, type MoreSpec, reset } from './mysql.ts';
import { formatPair, type Pair, SIZE } from './pair.ts';
import { playRound, type Round } from './round.ts';

/**
 * The logs of a benchmark round are saved if the client could not write for longer than this many seconds.
 */
const SLOW = 15;
const MEMBERS = podsOf('m', SIZE);
const COLUMNS = {
  firstWrite: 'first write',
  longestAfter: 'longest wait after the end',
  longest: 'longest in the round',
} as const;

type Tell = (text: string) => void;

export interface FaultOptions extends WorkloadOptions {
  /** True to put the members on volumes that can hang or crawl. */
  readonly isAiling: boolean;
  /** The Mysql's spec.config. */
  readonly config: Readonly<Record<string, string>>;
}

/**
 * Throws a usage error unless the fault benchmark can run: CLUSTER_POWER must name the command that powers
 * nodes off, and the cluster needs a node for each member plus one.
 */
export async function assertFitForPairs(part: string): Promise<void> {
  if (!process.env.CLUSTER_POWER)
    throw new Misused(`--only ${part} needs CLUSTER_POWER (--help explains it)`);
  const { length } = await nodeNames();
  if (length <= SIZE)
    throw new Misused(`--only ${part} needs ${SIZE + 1} nodes, and the cluster has ${length}`);
}

/** Moves the operator's pods to this node, so that they are not lost with a member's node. */
export const moveOperatorTo = (home: string): Promise<string> =>
  kubectl('delete', 'pod', '-n', NAMESPACE, `--field-selector=spec.nodeName!=${home}`, '--grace-period=1');

/**
 * Injects each pair of faults in turn, and measures the recovery. Throws if the Mysql does not recover, or if
 * the test application's transfers or balances are wrong.
 */
export const playPairs = (pairs: readonly Pair[], options: FaultOptions, tell: Tell): Promise<Round[]> =>
  withLedger(options, {}, tell, (workload, ledger) => playRounds(workload, ledger, pairs, tell));

/**
 * Calls `work` while the workload and the ledger run on a new Mysql, whose spec also has `more`. Afterwards,
 * throws unless a restore has every acknowledged write.
 */
export async function withLedger<Value>(
  { seed, memory, tables, isAiling, config }: FaultOptions,
  more: MoreSpec,
  tell: Tell,
  work: (workload: Workload, ledger: Ledger) => Promise<Value>,
): Promise<Value> {
  const home = await firstNode();
  await using _cordons = await onlyOn([home]);
  await moveOperatorTo(home);
  await using volumes = isAiling ? await ailingVolumes() : undefined;
  const placed = volumes && {
    storage: volumes.storage,
    backup: { ...more.backup, storage: volumes.scratch },
  };
  rmSync(suite().dumps, { recursive: true, force: true });
  return await inLoggedNamespace(tell, async (at, cleanup) => {
    const store = await s3In(at);
    const spec = { ...more, ...placed, config: { ...more.config, ...config } };
    await createMysql(at, store, await memberNodes(), memory, spec);
    const workload = cleanup.use(await clusterWorkload(at, seed));
    tell(await workload.start(tables));
    const ledger = cleanup.use(await openLedger(at));
    await pollCluster('the first backup is made', 300, () => lastBackupOf(at));
    await workload.application.call('startJobs', JOBS_BESIDE_FAULTS);
    const result = await work(workload, ledger);
    await workload.application.call('stopJobs');
    await workload.application[Symbol.asyncDispose]();
    await checkRestore(at, ledger, store);
    assert.deepEqual([...(await workload.newOomKills()), ...(await workload.lostRows(['restored-0']))], []);
    tell(`${ledger.acknowledged().length} acknowledged transfers are on every member and in the restore`);
    return result;
  });
}

export async function playRounds(
  workload: Workload,
  ledger: Ledger,
  pairs: Iterable<Pair> | AsyncIterable<Pair>,
  tell: Tell,
): Promise<Round[]> {
  const { at } = workload;
  const timeline = join(suite().dumps, 'timeline.txt');
  const note = (text: string) => appendFileSync(timeline, `${new Date().toISOString()} ${text}\n`);
  tell(`each fault and state goes to ${timeline}`);
  const rounds: Round[] = [];
  for await (const pair of pairs) {
    const name = `round ${rounds.length + 1}`;
    await reset(at);
    note(`=== ${name}: ${formatPair(pair)}`);
    tell(`${name}: ${formatPair(pair)}`);
    const from = Date.now();
    const played = await playRound(at, ledger, pair, note);
    const history = workload.since(from);
    if (played.acceptedAt) workload.giveUp({ from, until: played.acceptedAt });
    const members = podsOf('m', (await at.get('mysql', 'm')).spec.size);
    const violations = [...(await workload.newOomKills()), ...(await workload.lostRows(members))];
    const round = { ...played, failures: [...played.failures, ...violations] };
    rounds.push(round);
    tell(`  ${outcomeOf(round)}; staleness ${figuresOf(history).staleness.toFixed(1)} s`);
    if (round[round.isSingle ? 'longest' : 'longestAfter'] > SLOW || round.failures.length > 0)
      tell(`  logs: ${await saveLogs(name, at.namespace)}`);
    await ledger.check(members);
  }
  await reset(at);
  return rounds;
}

const lastBackupOf = async (at: E2eTest) => (await at.get('mysql', 'm')).status.backup?.lastSuccessfulBackup;

/**
 * Restores the last backup and the binlog archived during the faults, and compares the result with the
 * members.
 */
async function checkRestore(at: E2eTest, ledger: Ledger, store: object): Promise<void> {
  await ledger.stop();
  await ledger.check(MEMBERS);
  const executed = await local(at, await primaryOf(at, 'm'), "SELECT REPLACE(@@gtid_executed, '\\n', '')");
  await pollCluster('the bucket has every transaction', 300, async () => {
    const [archive, backup] = await Promise.all([archiverStatusOf(at, 'm'), lastBackupOf(at)]);
    if (!archive || !reachesArchive(backup, archive)) return false;
    return contains(parseGtidSet(archive.gtids), parseGtidSet(executed.trim()));
  });
  const { storage } = (await at.get('mysql', 'm')).spec;
  await at.apply(
    realMysql('restored', { size: 1, storage: { size: storage.size }, restore: { store, name: 'm' } }),
  );
  await at.until('restored', 'Healthy', 900);
  await ledger.check(['restored-0']);
  await ledger.compare([...MEMBERS, 'restored-0']);
}

const columns = Object.entries(COLUMNS) as [keyof typeof COLUMNS, string][];

function outcomeOf(round: Round): string {
  const { givenUp, failures, isSingle } = round;
  const shown = columns.filter(([key]) => !isSingle || key === 'longest');
  return [
    shown.map(([key, name]) => `${name} ${round[key].toFixed(1)} s`).join(', '),
    ...(givenUp === undefined ? [] : [`counted from accept-data-loss, which cost ${givenUp} transfers`]),
    ...failures.map((failure) => `FAILED: ${failure}`),
  ].join('; ');
}

export function summaryOf(rounds: readonly Round[]): string {
  const spread = (some: readonly Round[], key: keyof typeof COLUMNS) => {
    const { median, most, count } = spreadOf(some.map((round) => round[key]));
    return `${COLUMNS[key]}: median ${median.toFixed(1)} s, worst ${most.toFixed(1)} s of ${count}`;
  };
  const singles = Map.groupBy(
    rounds.filter(({ isSingle }) => isSingle),
    ({ pair }) => pair,
  );
  const pairs = rounds.filter(({ isSingle }) => !isSingle);
  return [
    ...rounds.map((round) => `${round.pair.padEnd(48)} ${outcomeOf(round)}`),
    '',
    ...[...singles].map(([pair, some]) => `${pair.padEnd(48)} ${spread(some, 'longest')}`),
    ...(pairs.length > 0 ? columns.map(([key]) => spread(pairs, key)) : []),
  ].join('\n');
}
