/**
 * The checks that must hold after a soak test, besides those in oracles.ts. Times are milliseconds since
 * 1970.
 */
import { conditionOf } from '../../src/api/mysql.ts';
import { startedAt } from '../../src/controller/features/backup/desired-next-backup-deadline.ts';
import { spreadOf } from '../support/spread.ts';
import type { Span, StatusChange } from './history.ts';

export const MAX_GROWTH_RATIO = 1.1;
/**
 * The shortest lifetime, in minutes, for which a process's memory growth is judged. Growth is measured from
 * the second quarter of the lifetime, in which a younger process is still warming up.
 */
export const MIN_JUDGED_MINUTES = 15;
const MINUTE_MS = 60_000;

const OURS = ['agent', 'pooler', 'reconciler', 'archiver'] as const;
/** A sampled program. Not every run has a source or the watcher. */
export type Program = (typeof OURS)[number] | 'source' | 'watcher' | 'mysqld';
/** The programs that must run throughout. The reconciler and the archiver may scale to zero. */
const PERMANENT: readonly Program[] = ['agent', 'pooler', 'watcher'];

export interface RunningContainer {
  readonly program: Program;
  readonly pod: string;
  /** The role label of a member's pod. */
  readonly role?: string | undefined;
  readonly id: string;
  readonly restarts: number;
  /** The container's anonymous memory, or undefined until the kubelet has measured it. */
  readonly anonymousMiB: number | undefined;
}

export interface Sample {
  readonly at: number;
  readonly containers: readonly RunningContainer[];
  /** The containers of any pod, including a Job's, that have ended by an OOM kill. */
  readonly oomKilled?: readonly string[];
}

/**
 * A container's memory growth, which compares the medians of the second and last quarters of its lifetime. A
 * member's container has one for each time in a role.
 */
export interface Growth {
  readonly program: Program;
  readonly pod: string;
  readonly isPrimary: boolean;
  readonly minutes: number;
  readonly peakMiB: number;
  /**
   * The median memory in the second quarter of the container's lifetime. With too few samples it is NaN, and
   * so is `ratio`.
   */
  readonly secondQuarterMiB: number;
  readonly lastQuarterMiB: number;
  readonly ratio: number;
  readonly verdict: 'steady' | 'grows' | 'too short' | 'not judged';
}

const nameOf = ({ program, pod }: Pick<Growth, 'program' | 'pod'>): string => `the ${program} of ${pod}`;

function verdictOn(program: Program, minutes: number, ratio: number): Growth['verdict'] {
  // The memory of mysqld is expected to grow as it fills its caches.
  if (program === 'mysqld') return 'not judged';
  if (minutes < MIN_JUDGED_MINUTES) return 'too short';
  return ratio <= MAX_GROWTH_RATIO ? 'steady' : 'grows';
}

/**
 * Splits a container's readings where its pod becomes or stops being the primary. The primary's agent needs a
 * third more memory, so a failover would look like growth, or hide it.
 */
function byRole<Reading extends Pick<RunningContainer, 'role'>>(readings: readonly Reading[]): Reading[][] {
  const starts = readings.flatMap((one, at) =>
    at === 0 || (one.role === 'primary') !== (readings[at - 1]?.role === 'primary') ? [at] : [],
  );
  return starts.map((start, index) => readings.slice(start, starts[index + 1]));
}

/** Returns the growth of each container by itself, because a restart resets its memory. */
export function growthIn(samples: readonly Sample[]): Growth[] {
  const readings = samples.flatMap(({ at, containers }) =>
    containers.flatMap(({ anonymousMiB: mib, ...container }) => (mib ? [{ ...container, at, mib }] : [])),
  );
  return [...Map.groupBy(readings, ({ id }) => id).values()].flatMap(byRole).flatMap((series): Growth[] => {
    const [first, last] = [series[0], series.at(-1)];
    if (!first || !last) return [];
    const { program, pod } = first;
    const isPrimary = first.role === 'primary';
    const sizes = series.map(({ mib }) => mib);
    const end = (quarter: number) => Math.ceil((quarter * sizes.length) / 4);
    const medianOf = (quarter: number) => spreadOf(sizes.slice(end(quarter - 1), end(quarter))).median;
    const [secondQuarterMiB, lastQuarterMiB] = [medianOf(2), medianOf(4)];
    const ratio = lastQuarterMiB / secondQuarterMiB;
    const minutes = (last.at - first.at) / MINUTE_MS;
    const verdict = verdictOn(program, minutes, ratio);
    const peakMiB = spreadOf(sizes).most;
    return [{ program, pod, isPrimary, minutes, peakMiB, secondQuarterMiB, lastQuarterMiB, ratio, verdict }];
  });
}

/** Reports each program whose memory has grown, and each that was never measured. */
export const noGrowth = (all: readonly Growth[]): string[] => [
  ...all
    .filter(({ verdict }) => verdict === 'grows')
    .map((one) => `${nameOf(one)} grew ${one.ratio.toFixed(2)} times; the bound is ${MAX_GROWTH_RATIO}`),
  ...OURS.filter((ours) => !all.some(({ program }) => program === ours)).map(
    (program) => `no ${program} was measured`,
  ),
];

/**
 * Reports each program on the members' nodes of which no container has lived long enough to be judged.
 * Restarts could hide a leak in such a program.
 */
export function noneUnjudged(all: readonly Growth[]): string[] {
  const judged = all.filter(({ verdict }) => verdict !== 'too short');
  return Object.entries({
    'agent of a primary': judged.some(({ program, isPrimary }) => program === 'agent' && isPrimary),
    'agent of a secondary': judged.some(({ program, isPrimary }) => program === 'agent' && !isPrimary),
    source: judged.some(({ program }) => program === 'source'),
  }).flatMap(([name, isJudged]) =>
    isJudged ? [] : `no ${name} has run for ${MIN_JUDGED_MINUTES} minutes, so a leak would go unnoticed`,
  );
}

/**
 * Reports containers that have ended or restarted. A restart of the reconciler or archiver counts too,
 * because a leak that ends in a crash would leave only lifetimes too short to judge.
 */
export function noRestart(samples: readonly Sample[]): string[] {
  const [first, last] = [samples[0]?.containers ?? [], samples.at(-1)?.containers ?? []];
  const before = new Map(first.map((one) => [nameOf(one), one.restarts]));
  const restarted = samples
    .flatMap(({ containers }) => containers)
    .filter((one) => one.program !== 'mysqld' && one.restarts > (before.get(nameOf(one)) ?? 0));
  const gone = first.filter(
    ({ program, id }) => PERMANENT.includes(program) && !last.some((one) => one.id === id),
  );
  return [...new Set([...restarted, ...gone].map((one) => `${nameOf(one)} ended or restarted`))];
}

export interface DueBackup {
  readonly at: number;
  /** True if a backup succeeded that started between this scheduled time and the next. */
  readonly isMade: boolean;
}

/**
 * Lists the scheduled backups in a span. `everyMinutes` must divide an hour, as cron requires for even steps.
 */
export function backupsDue(
  { from, until }: Span,
  everyMinutes: number,
  statuses: readonly StatusChange[],
): DueBackup[] {
  const everyMs = everyMinutes * MINUTE_MS;
  const starts = statuses.flatMap(({ status }) => {
    const good = status?.backup?.lastSuccessfulBackup;
    return (good && startedAt(good)) ?? [];
  });
  const due: DueBackup[] = [];
  for (let at = Math.ceil(from / everyMs) * everyMs; at <= until; at += everyMs)
    due.push({ at, isMade: starts.some((start) => start >= at && start < at + everyMs) });
  return due;
}

export const noMissedBackup = (due: readonly DueBackup[]): string[] =>
  due
    .filter(({ isMade }) => !isMade)
    .map(({ at }) => `the backup of ${new Date(at).toISOString()} is missing`);

export function endsProtected(status: StatusChange['status']): string[] {
  const found = conditionOf(status, 'Protected');
  return found?.status === 'True' ? [] : [`not Protected (${found?.reason}): ${found?.message}`];
}
