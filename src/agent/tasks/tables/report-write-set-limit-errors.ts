/**
 * Publishes that a transaction on the primary has failed because its write set was too large (error 3231).
 * MySQL does not log this error.
 */
import { type Context, isPrimary, type Task } from '../task-types.ts';
import { REJECTED_TICKS, type RejectedWritesPort } from './report-rejected-writes.ts';
import type { TableFindings } from './scan-findings.ts';

export interface WriteSetPort extends Pick<RejectedWritesPort, 'sizeLimit'> {
  /**
   * Returns the number of failed statements of the types that can write rows. This is far cheaper than
   * `lastError`.
   */
  failedWrites(): Promise<number>;
  /**
   * Returns a value that identifies the latest error 3231, if it occurred within the last `seconds` and the
   * server still has a record of it.
   */
  lastError(seconds: number): Promise<string | undefined>;
}

export function reportingWriteSet(
  { publish, remembered, clock }: Context,
  port: WriteSetPort,
  findings: TableFindings,
  lifetime: number = REJECTED_TICKS,
): Task {
  /**
   * The size limit in bytes that a write set has exceeded. It is set for as long as the failure is reported.
   */
  const exceededLimit = remembered<number>('write-set-limit');
  let ticksLeft = lifetime;
  let rollbacks: string | undefined;
  let failedWrites = 0;
  let lastError: string | undefined;
  let checkedAt = clock.now();

  async function hasNewError(now: number): Promise<boolean> {
    // Search for the error only if the server's rollback counter has changed. Skip servers before MySQL
    // 8.0.22, recognised by an undefined `logWrittenAt`, on which no other rejected writes are reported
    // either.
    if (findings.rollbacks === rollbacks || findings.logWrittenAt === undefined) return false;
    const failed = await port.failedWrites();
    const seconds = Math.ceil((now - checkedAt) / 1_000) + 1;
    const error = failed === failedWrites ? undefined : await port.lastError(seconds);
    rollbacks = findings.rollbacks;
    failedWrites = failed;
    checkedAt = now;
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
