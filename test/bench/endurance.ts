/**
 * The endurance test on a real cluster: the workload runs through the pooler, with a source, scheduled
 * backups and one undo, while pairs of faults follow each other. Nothing may be lost, OOM-killed or grow.
 */
import { podsOf } from '../e2e/support/members.ts';
import { firstNode } from '../e2e/support/nodes.ts';
import {
  growthIn,
  noGrowth,
  noRestart,
  type Program,
  type RunningContainer,
  type Sample,
} from '../workload/soak-oracles.ts';
import { finishComparison } from './endurance-comparison.ts';
import { FOR_SOURCES, streamTransfers } from './endurance-events.ts';
import { checkPrices, createPrices, undoMistake } from './endurance-mistake.ts';
import { drawPairs, goneIn, type Pair, SIZE } from './pairs/pair.ts';
import type { Round } from './pairs/round.ts';
import { playRounds, summaryOf, withLedger } from './pairs/run.ts';
import { memoryTable } from './soak-report.ts';
import { recordSamples } from './soak-run.ts';
import type { Options } from './workload.ts';

/** Returns the spec fields that this test adds. The poolers run on the node `home`, which gets no faults. */
const specWith = (home: string) => ({
  ...FOR_SOURCES,
  pooler: { podTemplate: { affinity: {}, nodeSelector: { 'kubernetes.io/hostname': home } } },
  backup: { schedule: '*/15 * * * *' },
});
/** The programs on the members' nodes, which the faults end or replace. */
const DISTURBED: readonly Program[] = ['agent', 'source'];

export interface Endurance {
  readonly rounds: readonly Round[];
  readonly summary: string;
  readonly failures: readonly string[];
}

export async function playEndurance(options: Omit<Options, 'isPooled' | 'rounds'>): Promise<Endurance> {
  const { seed, minutes, tell } = options;
  return withLedger(options, specWith(await firstNode()), tell, async (workload, ledger) => {
    const { at } = workload;
    using events = await streamTransfers(at, ledger);
    await createPrices(at);
    const began = Date.now();
    const share = () => (Date.now() - began) / (minutes * 60_000);
    // Pairs that destroy two volumes are left out, because their accepted loss may cost rows. No round takes
    // less than 10 s, so these last for the whole run.
    const pairs = drawPairs(seed, minutes * 6).filter((pair) => goneIn(pair).length < 2);
    async function* schedule(): AsyncGenerator<Pair> {
      while (share() < 0.5 && pairs.length > 0) yield* pairs.splice(0, 1);
      tell(`the undo took ${(await undoMistake(at)).toFixed()} s`);
      do yield* pairs.splice(0, 1);
      while (share() < 1 && pairs.length > 0);
    }
    const ended = new AbortController();
    const [rounds, samples] = await Promise.all([
      playRounds(workload, ledger, schedule(), tell).finally(() => ended.abort()),
      recordSamples(workload, ended.signal, tell),
    ]);
    // Stop the application's jobs, because their DDL waits for metadata locks on the secondaries. The replica
    // lag would then exceed the limit of the row comparison.
    await workload.application.call('stopJobs');
    const ofComparison = await finishComparison(at, tell);
    await checkPrices(at, podsOf('m', SIZE));
    const { acknowledged, repeated } = await events.check();
    const memory = growthIn(
      samples.map((sample) => ({ ...sample, containers: sample.containers.map(joined) })),
    );
    const summary = [
      summaryOf(rounds),
      memoryTable(memory),
      `${acknowledged} acknowledged transfers have their event, and ${repeated} events came again`,
    ];
    const failures = [
      ...rounds.flatMap((round) => round.failures),
      ...ofComparison,
      ...noGrowth(memory),
      ...noRestart(undisturbed(samples)),
      ...new Set(samples.flatMap(({ oomKilled = [] }) => oomKilled.map((name) => `${name} was OOM-killed`))),
    ];
    return { rounds, summary: summary.join('\n\n'), failures };
  });
}

/**
 * Gives one id to the successive containers of the source, and one to the agents of each role. Faults replace
 * them too often for the growth of a single container to be measured. The agents are not joined by pod,
 * because the primary's needs a third more memory, so that a failover would look like growth.
 */
function joined(one: RunningContainer): RunningContainer {
  if (one.program === 'source') return { ...one, id: 'source' };
  const pod = one.role === 'primary' ? 'the primary' : 'the secondaries';
  return one.program === 'agent' ? { ...one, id: pod, pod } : one;
}

const undisturbed = (samples: readonly Sample[]): Sample[] =>
  samples.map((sample) => ({
    ...sample,
    containers: sample.containers.filter(({ program }) => !DISTURBED.includes(program)),
  }));
