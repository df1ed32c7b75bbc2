/**
 * Purges binary logs according to the purge plan. This runs in the background and stores no state, so a new
 * agent simply starts over.
 */
import type { BinlogHoldReason } from '../../../mysql/agent-protocol/volume-settings-and-usage-codecs.ts';
import { messageOf } from '../../../util/error-message.ts';
import type { Context } from '../task-types.ts';
import {
  countLogsDueForPurge,
  countToFree,
  type Obstacles,
  type PurgeInput,
  type PurgePlan,
  planPurge,
} from './plan-binlog-purge.ts';
import { MIB, type Volume } from './volume-measurement-types.ts';

export interface PurgePort {
  obstacles(): Promise<Obstacles>;
  /** Purges the binary logs with numbers below `log`. The server keeps any log that a session is reading. */
  purgeBefore(log: number): Promise<'purged' | 'in use'>;
  /** Ends every session that reads the binary log. */
  disconnectReaders(): Promise<void>;
  /**
   * Deletes the file that reserves space on the volume. A purge writes a new index before it deletes any log,
   * so it needs that space when the volume is full.
   */
  releaseReserve(): Promise<void>;
}

interface Purged {
  /** The state of the volume after the purge. */
  readonly volume: Volume;
  readonly held: BinlogHoldReason | undefined;
}

/** How long to wait for disconnected readers to release their binary logs. */
const READER_EXIT_WAIT_MS = 100;
/**
 * The bytes after which a purge goes on with a new statement. While a statement deletes files, the server
 * cannot start a new binary log, and every commit waits once the active one is full.
 */
const BYTES_PER_STATEMENT = 1_024 * MIB;

export async function purgeLogs(
  context: Context,
  port: PurgePort,
  input: PurgeInput,
  measure: () => Promise<Volume>,
): Promise<Purged> {
  const { volume, settings } = input;
  const mayPurge = settings.purge !== 'never' && countLogsDueForPurge(input) > 0;
  const plan = planPurge(input, mayPurge ? await obstaclesOf(context, port) : undefined);
  if (plan.count === 0) return { volume, held: plan.held };
  if (plan.held && plan.count === plan.urgent) {
    const free = Math.floor(volume.free / MIB);
    context.log(
      `only ${free} MiB are free: purging binary logs that may still be needed (${plan.held})`,
      'warn',
    );
  }
  return carryOut(context, port, plan, volume, measure);
}

async function obstaclesOf({ log }: Context, port: PurgePort): Promise<Obstacles | undefined> {
  try {
    const obstacles = await port.obstacles();
    if (obstacles.isPurging)
      log('binary logs are not purged: the server is busy with an earlier purge', 'warn');
    return obstacles;
  } catch (error) {
    log(`binary logs are not purged: the server is busy (${messageOf(error)})`, 'warn');
    return undefined;
  }
}

/** Purges the oldest `count` logs in steps, and stops at the first one that is in use. */
async function purgeInSteps(port: PurgePort, { logs }: Volume, count: number): Promise<'purged' | 'in use'> {
  for (let done = 0; done < count;) {
    done = Math.min(count, done + countToFree(logs.slice(done), BYTES_PER_STATEMENT));
    if ((await port.purgeBefore(logs[done]?.number ?? 0)) === 'in use') return 'in use';
  }
  return 'purged';
}

async function carryOut(
  { log, clock }: Context,
  port: PurgePort,
  { count, urgent, held }: PurgePlan,
  before: Volume,
  measure: () => Promise<Volume>,
): Promise<Purged> {
  const numberAt = ({ logs }: Volume, index: number): number => logs[index]?.number ?? 0;
  const keep = numberAt(before, count);
  const attempt = async () => {
    const result = await purgeInSteps(port, before, count).catch((error: unknown) => ({ error }));
    return { result, volume: await measure() };
  };

  if (before.free < MIB) await port.releaseReserve();
  let { result, volume } = await attempt();
  // Disconnect all binary log readers, because the server does not show which one holds the log. They
  // reconnect by themselves.
  if (result === 'in use' && numberAt(volume, 0) < numberAt(before, urgent)) {
    log('the volume is nearly full: disconnecting the readers of the binary log', 'warn');
    await port
      .disconnectReaders()
      .catch((error: unknown) =>
        log(`could not disconnect the readers of the binary log: ${messageOf(error)}`, 'warn'),
      );
    await clock.sleep(READER_EXIT_WAIT_MS);
    ({ result, volume } = await attempt());
  }
  if (numberAt(volume, 0) >= keep) return { volume, held };
  const why = typeof result === 'string' ? 'the oldest one is in use' : messageOf(result.error);
  log(`binary logs are not purged: ${why}`, 'warn');
  return { volume, held: 'refused' };
}
