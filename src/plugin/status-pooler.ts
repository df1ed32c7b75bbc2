/**
 * The section on the pooler's clients in the output of `kubectl mysql status NAME`. The numbers change too
 * often to be kept in the Mysql's status, so they are read from the pooler's pods.
 */
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import type { Mysql } from '../api/mysql.ts';
import { LABEL, POOLER_CONTAINER } from '../api/object-names-labels-and-ports.ts';
import { PIN_REASONS, type PoolerReport, WAIT_CAUSES } from '../api/pooler-report.ts';
import { CommandError, type Kubectl } from './client/kubectl.ts';
import type { Paint } from './client/terminal-format.ts';

type Counts = Readonly<Record<string, number>>;

/**
 * The pooler's counters, summed over the pods that responded, including draining ones. They are part of the
 * `-o json` output, so scripts may rely on the fields.
 */
export interface PoolerUsage extends Omit<PoolerReport, 'lacksPassword'> {
  /** The number of pooler pods that responded. */
  readonly pods: number;
  /** The reason why some pods are not counted, or undefined if all responded. */
  readonly incomplete: string | undefined;
}

/** Reads and sums the counters of the pooler's pods. Returns undefined if no such pod is running. */
export async function readPoolerUsage(
  kubectl: Kubectl,
  { metadata: { namespace, name }, spec }: Mysql,
): Promise<PoolerUsage | undefined> {
  if (!spec.pooler) return undefined;
  const pods = await kubectl
    .list<Pod>('pods', '-n', namespace, `--selector=${LABEL.poolerOf}=${name}`)
    .catch(errorMessage);
  if (typeof pods === 'string') return usageOf([pods]);
  const running = pods.filter(({ status }) => status?.phase === 'Running');
  if (running.length === 0) return undefined;
  return usageOf(await Promise.all(running.map((pod) => reportOf(kubectl, pod).catch(errorMessage))));
}

function errorMessage(error: unknown): string {
  if (error instanceof CommandError) return error.message.split('\n')[0] ?? '';
  throw error;
}

async function reportOf(kubectl: Kubectl, { metadata, spec }: Pod): Promise<PoolerReport> {
  const { namespace = '', name = '' } = metadata ?? {};
  // Legacy (pods of ab5f151): Pooler pods of that release run MySQL Router, so `kubectl mysql status` cannot
  // count their clients.
  if (!spec?.containers.some((container) => container.name === POOLER_CONTAINER))
    throw new CommandError('a pod of an earlier release has no numbers');
  const command = ['node', '/app/pooler.cjs', '--status'];
  const text = await kubectl.text(['exec', '-n', namespace, name, '-c', POOLER_CONTAINER, '--', ...command]);
  try {
    return JSON.parse(text) as PoolerReport;
  } catch (cause) {
    throw new CommandError(`${name} gave no report`, { cause });
  }
}

/** Sums the reports of the pooler's pods. A string in the list is the error of a pod that gave no report. */
export function usageOf(results: readonly (PoolerReport | string)[]): PoolerUsage {
  const reports = results.filter((result) => typeof result !== 'string');
  const sum = (of: (report: PoolerReport) => number): number =>
    reports.reduce((total, report) => total + of(report), 0);
  const sumByKey = (of: (report: PoolerReport) => Counts): Counts =>
    Object.fromEntries(
      reports.flatMap((one) => Object.keys(of(one))).map((key) => [key, sum((one) => of(one)[key] ?? 0)]),
    );
  return {
    pods: reports.length,
    clients: sum((one) => one.clients),
    serverConnections: sum((one) => one.serverConnections),
    maxServerConnections: sum((one) => one.maxServerConnections),
    waiting: sumByKey((one) => one.waiting),
    pinned: sumByKey((one) => one.pinned),
    handovers: sum((one) => one.handovers),
    waitTimeouts: sum((one) => one.waitTimeouts),
    incomplete: results.find((result) => typeof result === 'string'),
  };
}

export function usageLines(usage: PoolerUsage, paint: Paint): string[] {
  const { pods, clients, serverConnections, maxServerConnections, waitTimeouts, incomplete } = usage;
  if (pods === 0) return [`  Its clients are unknown: ${incomplete}.`];
  return [
    `  Clients: ${clients}. Server connections: ${serverConnections} of ${maxServerConnections}.`,
    ...byReason('Waiting', usage.waiting, WAIT_CAUSES).map((line) => paint('red', line)),
    ...byReason('Pinned', usage.pinned, PIN_REASONS),
    ...(waitTimeouts > 0 ? [`  Waits that ran out since the pods started: ${waitTimeouts}.`] : []),
    ...(incomplete ? [`  Not all pods are counted: ${incomplete}.`] : []),
  ];
}

/**
 * Returns a line for each reason with its number of clients, the most frequent first. A reason that only a
 * newer pooler knows is printed without an explanation.
 */
const byReason = (state: string, counts: Counts, meanings: Readonly<Record<string, string>>): string[] =>
  Object.entries(counts)
    .sort(([, a], [, b]) => b - a)
    .map(([reason, count]) => {
      const meaning = meanings[reason];
      return `  ${state}: ${count} (${reason}${meaning ? `: ${meaning}` : ''}).`;
    });
