/** Has each new spec.config of the ConfigMap applied, and publishes the outcome (src/controller/facts/config.ts). */
import type { ConfigReport } from '../../../mysql/protocol/config.ts';
import { Background } from '../background.ts';
import { type Context, doubled, isPrimary, LONGEST_BACKOFF, type Task } from '../task.ts';
import type { ConfigPort, SpecConfig, Stamp } from './port.ts';
import { reconfigure } from './reconfigure.ts';

/** Milliseconds. */
const FIRST_BACKOFF = 1_000;

interface Attempt {
  readonly stamp: Stamp | undefined;
  isDone: boolean;
  nextAt: number;
  backoff: number;
}

const attemptAt = (stamp: Stamp | undefined): Attempt => ({
  stamp,
  isDone: false,
  nextAt: -Infinity,
  backoff: FIRST_BACKOFF,
});

export function applyingConfig({ log, publish, remembered }: Context, port: ConfigPort): Task {
  const touched = remembered<readonly string[]>('config-touched');
  const lastReport = remembered<ConfigReport>('config-report');
  const work = new Background<ConfigReport>();
  let attempt: Attempt | undefined;

  function report(value: ConfigReport): void {
    lastReport.set(value);
    publish('config', value, true);
  }

  /** Publishes what the agent before this one said, or else what the server has started with. */
  function resume({ stamp, entries }: SpecConfig): Attempt {
    const last = lastReport.get();
    publish('config', last ?? (stamp && { digest: stamp.digest, outcome: 'applied', detail: '' }));
    // otherwise mysqld may have warnings, or the agent before this one was cut short
    return { ...attemptAt(stamp), isDone: entries.length === 0 && !last && !touched.get() };
  }

  function apply({ stamp, entries }: SpecConfig, before: Attempt, now: number): void {
    // an operator that writes no stamp replaces the pods
    if (!stamp) return;
    const isSame = stamp.digest === before.stamp?.digest && stamp.pods === before.stamp.pods;
    attempt = isSame ? before : attemptAt(stamp);
    const kept = attempt.isDone || now < attempt.nextAt ? undefined : port.kept();
    if (!kept) return;
    // a server that has taken no statement for minutes must not hold back the rollout for ever
    if (attempt.backoff >= LONGEST_BACKOFF) report({ digest: stamp.digest, outcome: 'restart', detail: '' });
    attempt.nextAt = now + attempt.backoff;
    attempt.backoff = doubled(attempt.backoff);
    work.start(() => reconfigure({ port, touched, log }, kept, stamp, entries));
  }

  return async (tick) => {
    if (tick.state === 'DOWN') return;
    if (!attempt) {
      const kept = port.kept();
      if (!kept) return;
      attempt = resume(kept);
    }
    const result = work.take();
    if (result?.ok) {
      const { outcome, detail } = result.value;
      if (outcome !== 'applied') log(`spec.config: ${outcome} ${detail}`);
      attempt.isDone = true;
      report(result.value);
    }
    if (tick.isFull) {
      const wanted = port.wanted();
      if (!work.isRunning) apply(wanted, attempt, tick.now);
      if (isPrimary(tick)) await admitConnections(port, wanted);
    }
    if (result && !result.ok) throw result.error;
  };
}

const maxConnectionsIn = (config: SpecConfig | undefined): string | undefined =>
  config?.entries.find((line) => /^max_connections = \d{1,6}$/.test(line))?.split(' = ')[1];

/** To apply spec.config takes a connection, and the server may have none left. */
async function admitConnections(port: ConfigPort, wanted: SpecConfig): Promise<void> {
  const limit = maxConnectionsIn(wanted);
  // unless the spec has changed, a limit that was set by hand stays
  if (limit === undefined || limit === maxConnectionsIn(port.kept())) return;
  if (await port.isOutOfConnections()) await port.raiseMaxConnections(Number(limit));
}
