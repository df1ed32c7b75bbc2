/**
 * The faults that the load test injects, such as killing the primary, and the checks that follow each of
 * them.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { conditionOf } from '../../src/api/mysql.ts';
import { messageOf } from '../../src/util/error-message.ts';
import { eventually } from '../support/eventually.ts';
import { JOBS } from './app/events.ts';
import { agedReads, type Figures, figuresOf, secondsOf } from './history.ts';
import {
  type Bounds,
  noFalseCause,
  noFalseDifference,
  rejectionIsExplained,
  troubleIsReported,
  withinBounds,
  workGetsDone,
} from './oracles.ts';
import { timelineOf } from './timeline.ts';
import { MEMBERS, type Workload } from './workload.ts';

const RECOVERY_SECONDS = 150;
const BEYOND_LAG_BOUND_MS = 20_000;

/**
 * The application's jobs that run during a fault. The job that uses up max_connections is left out, because
 * the test needs connections of its own.
 */
export const JOBS_BESIDE_FAULTS = JOBS.filter((job) => job !== 'storm');

/** Runs a scenario. If it kills servers, it returns the seconds from the last kill until all were back. */
export type Scenario = (workload: Workload) => Promise<number | undefined>;

export interface Result extends Figures {
  readonly membersBack: number | undefined;
  readonly oomKills: number;
  readonly violations: readonly string[];
  readonly timeline: string;
}

export async function play(workload: Workload, scenario: Scenario, bounds: Bounds): Promise<Result> {
  const { at, application, observer } = workload;
  await workload.avoidCrashLoop();
  await eventually(
    'the Mysql is Healthy',
    RECOVERY_SECONDS,
    async () => conditionOf(observer.status, 'Ready')?.reason === 'Healthy',
  );
  const from = Date.now();
  const failures: string[] = [];
  const membersBack = await scenario(workload).catch(
    (error: unknown) => void failures.push(messageOf(error)),
  );
  await application.call('release');
  const lostRows = await workload.lostRows();
  const oomKills = await workload.newOomKills();
  const history = workload.since(from);
  const hadNoFault = membersBack === undefined && failures.length === 0;
  const violations = [
    ...failures,
    ...oomKills,
    ...lostRows,
    ...withinBounds(history, bounds),
    ...(bounds.membersBack && (membersBack ?? 0) > bounds.membersBack
      ? [`the members were not back within ${bounds.membersBack} s`]
      : []),
    ...troubleIsReported(history, bounds),
    ...noFalseCause(history),
    ...noFalseDifference(observer.status),
    ...(hadNoFault ? [...workGetsDone(history), ...rejectionIsExplained(history, bounds)] : []),
  ];
  const timeline = await timelineOf(at, MEMBERS, history, observer.notes);
  return { ...figuresOf(history), membersBack, oomKills: oomKills.length, violations, timeline };
}

export function inWords(result: Omit<Result, 'timeline'>): string {
  const { withoutWrites, withoutReads, staleness, membersBack, oomKills, violations } = result;
  const figures = [
    `${withoutWrites.toFixed(1)} s without writes`,
    `${withoutReads.toFixed(1)} s without reads`,
    `staleness ${staleness.toFixed(1)} s`,
    ...(membersBack === undefined ? [] : [`all members back after ${membersBack.toFixed(1)} s`]),
    `${oomKills} OOM kills`,
  ];
  return [figures.join(', '), ...violations.map((violation) => `  FAILED: ${violation}`)].join('\n');
}

async function recovery(workload: Workload, killedAt: number): Promise<number> {
  const back = await eventually('all members are back', RECOVERY_SECONDS, async () => {
    const changes = workload.observer.statuses.filter(({ at }) => at > killedAt);
    const lastWithout = changes.findLastIndex(({ status }) => status?.nodes?.length !== MEMBERS.length);
    return (lastWithout >= 0 && changes[lastWithout + 1]) || false;
  });
  await workload.untilServed();
  return secondsOf({ from: killedAt, until: back.at });
}

export const crashWithBlockedAppliers: Scenario = async (workload) => {
  const blocked = await workload.application.call('blockAppliers', MEMBERS.length - 1);
  const from = Date.now();
  workload.observer.note('idle readers block the appliers');
  await eventually('a secondary falls behind', 60, async () =>
    agedReads(workload.since(from)).some(
      ({ serverId, ageSeconds }) => blocked.includes(serverId) && ageSeconds > 2,
    ),
  );
  return recovery(workload, await workload.kill(workload.primary));
};

/**
 * Blocks replication on the secondaries with idle read transactions, and raises applierGracePeriodSeconds so
 * that those are never killed. Reads then stay fresh only if the lagging members leave the read Service.
 */
export const laggingSecondaries: Scenario = async ({ at, application, observer }) => {
  const setGracePeriod = (applierGracePeriodSeconds: number | null) => {
    const patch = JSON.stringify({ spec: { replication: { applierGracePeriodSeconds } } });
    return at.kubectl('patch', 'mysql', 'm', '--type=merge', '-p', patch);
  };
  const isLagging = () => conditionOf(observer.status, 'Degraded')?.reason === 'ReplicaLagging';
  await setGracePeriod(3_600);
  try {
    await application.call('blockAppliers', MEMBERS.length - 1);
    await eventually('the status names the lag', RECOVERY_SECONDS, async () => isLagging());
    await pause(BEYOND_LAG_BOUND_MS);
  } finally {
    await setGracePeriod(null);
  }
  await eventually('the secondaries have caught up', RECOVERY_SECONDS, async () => !isLagging());
  return undefined;
};

export const crashWithAllConnectionsTaken: Scenario = async (workload) => {
  const { primary, application, observer } = workload;
  const taken = await application.call('takeAllConnections', MEMBERS.length);
  observer.note(`a storm has taken ${taken} connections`);
  return recovery(workload, await workload.kill(primary));
};

/** Kills the primary, and `seconds` later the secondary with the index `other`. */
export const twoCrashes =
  (seconds: number, other: number): Scenario =>
  async (workload) => {
    const { primary } = workload;
    const second = MEMBERS.filter((pod) => pod !== primary)[other] ?? primary;
    const [, killedAt] = await Promise.all([
      workload.kill(primary),
      pause(seconds * 1_000).then(() => workload.kill(second)),
    ]);
    return recovery(workload, killedAt);
  };
