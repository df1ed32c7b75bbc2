/**
 * Rounds a secondary's lag to steps and adds hysteresis, so that neither the status nor the read Service
 * flaps.
 */
import type { Lag } from '../../../mysql/agent-protocol/replica-lag-codecs.ts';

const HOUR_SECONDS = 3_600;
const STEPS_SECONDS = [5, 10, 30, 60, 120, 300, 600, 1_800];
/** How long the replica lag must stay below its reported, rounded value before a lower value is reported. */
const LOWER_AFTER_MS = 5_000;
/**
 * How long a lagging member must stay within half of maxLagSeconds before it serves reads again. If
 * maxLagSeconds is shorter, that is used instead.
 */
const RECOVERY_SECONDS = 30;

const stepOf = (seconds: number): number =>
  seconds >= HOUR_SECONDS
    ? Math.floor(seconds / HOUR_SECONDS) * HOUR_SECONDS
    : (STEPS_SECONDS.findLast((step) => step <= seconds) ?? 0);

export interface LagVerdict {
  readonly lag: Lag;
  /**
   * The last time at which the measured lag was at least the reported `lag.seconds`. `highAt` is the last
   * time at which it exceeded half of maxLagSeconds. Both are in milliseconds.
   */
  readonly stepAt: number;
  readonly highAt: number;
}

export const firstVerdict = (now: number, lag: Lag = { seconds: 0 }): LagVerdict => ({
  lag,
  stepAt: now,
  highAt: now,
});

export function nextVerdict(
  before: LagVerdict,
  seconds: number,
  maxLagSeconds: number,
  now: number,
): LagVerdict {
  const step = stepOf(seconds);
  const isHeld = step < before.lag.seconds && now - before.stepAt < LOWER_AFTER_MS;
  const highAt = seconds > maxLagSeconds / 2 ? now : before.highAt;
  const hasRecovered = now - highAt >= Math.min(RECOVERY_SECONDS, maxLagSeconds) * 1_000;
  const isLagging = maxLagSeconds > 0 && (before.lag.isLagging ? !hasRecovered : seconds > maxLagSeconds);
  return {
    lag: { seconds: isHeld ? before.lag.seconds : step, ...(isLagging && { isLagging }) },
    stepAt: isHeld ? before.stepAt : now,
    highAt,
  };
}
