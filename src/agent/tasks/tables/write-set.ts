/** The primary of a group publishes that a transaction has failed with error 3231, which is in no log. */
import { type Context, isPrimary, type Task } from '../task.ts';
import type { TableFindings } from './findings.ts';
import { REJECTED_TICKS, type RejectedPort } from './rejected.ts';

export interface WriteSetPort extends Pick<RejectedPort, 'sizeLimit'> {
  /** Changes when a statement that can write rows fails. Far cheaper than `lastError`. */
  failedWrites(): Promise<number>;
  /** Identifies the last such error, if it is within these seconds and the server still knows of it. */
  lastError(seconds: number): Promise<string | undefined>;
}

export function reportingWriteSet(
  { publish, remembered, clock }: Context,
  port: WriteSetPort,
  findings: TableFindings,
  lifetime: number = REJECTED_TICKS,
): Task {
  /** Bytes. */
  const exceededLimit = remembered<number>('write-set-limit');
  let ticksLeft = lifetime;
  let rollbacks: string | undefined;
  let failedWrites = 0;
  let lastError: string | undefined;
  let checkedAt = clock.now();

  async function hasNewError(now: number): Promise<boolean> {
    // as for the other rejections, the server must be 8.0.22 or later
    if (findings.rollbacks === rollbacks || findings.logWrittenAt === undefined) return false;
    const failed = await port.failedWrites();
    const seconds = Math.ceil((now - checkedAt) / 1_000) + 1;
    const error = failed === failedWrites ? undefined : await port.lastError(seconds);
    [rollbacks, failedWrites, checkedAt] = [findings.rollbacks, failed, now];
    if (!error || error === lastError) return false;
    lastError = error;
    return true;
  }

  publish('rejected_write_set', exceededLimit.get());
  return async (tick) => {
    ticksLeft -= 1;
    if (!tick.isFull || !isPrimary(tick) || tick.standalone) return;
    if (await hasNewError(tick.now)) {
      exceededLimit.set((await port.sizeLimit()) || undefined);
      ticksLeft = lifetime;
    }
    const limit = exceededLimit.get();
    if (limit && (ticksLeft <= 0 || (await port.sizeLimit()) !== limit)) exceededLimit.set(undefined);
    publish('rejected_write_set', exceededLimit.get(), true);
  };
}
