/** Keeps the slow and the general log from filling the volume. MySQL never shortens them. */
import { LOG_FILE_PERCENT, LOG_TABLE_PERCENT, type QueryLog } from '../../../mysql/config/query-logs.ts';
import { Background } from '../background.ts';
import type { Context, Task } from '../task.ts';

export interface LogSettings {
  readonly name: QueryLog;
  readonly isOn: boolean;
  /** log_output. */
  readonly outputs: readonly string[];
  /** Undefined: it is not on the data volume. */
  readonly file: string | undefined;
  /** The file with the rows of its table. */
  readonly tableFile: string;
}

export interface QueryLogsPort {
  settings(): Promise<readonly LogSettings[]>;
  /** Undefined: there is no such file. */
  bytesOf(file: string): Promise<number | undefined>;
  /** Replaces the file that was rotated before. The server writes on to it until `reopen`. */
  rotate(file: string): Promise<void>;
  reopen(name: QueryLog): Promise<void>;
  logToFiles(): Promise<void>;
}

export function boundingQueryLogs({ log, published }: Context, port: QueryLogsPort): Task {
  const work = new Background();

  async function boundFile(name: QueryLog, file: string, mostBytes: number): Promise<void> {
    const bytes = await port.bytesOf(file);
    if (bytes !== undefined && bytes < mostBytes) return;
    // a missing file is a rotation that was cut short
    if (bytes !== undefined) await port.rotate(file);
    await port.reopen(name);
  }

  /** A read-only server refuses to empty a log table. */
  async function boundTable(name: QueryLog, file: string, mostBytes: number): Promise<void> {
    if (((await port.bytesOf(file)) ?? 0) < mostBytes) return;
    await port.logToFiles();
    log(`the table of ${name} has reached ${LOG_TABLE_PERCENT}% of the volume: log_output is now FILE`);
  }

  return async ({ isFull, state }) => {
    const volumeBytes = published('storage')?.bytes;
    if (!isFull || state === 'DOWN' || !volumeBytes || work.isRunning) return;
    const result = work.take();
    if (result?.ok === false) throw result.error;
    // the file of a log that is not written could be any file
    const written = (await port.settings()).filter(({ isOn, outputs }) => isOn && !outputs.includes('NONE'));
    work.start(async () => {
      for (const { name, outputs, file, tableFile } of written) {
        if (outputs.includes('TABLE'))
          await boundTable(name, tableFile, (volumeBytes * LOG_TABLE_PERCENT) / 100);
        if (outputs.includes('FILE') && file)
          await boundFile(name, file, (volumeBytes * LOG_FILE_PERCENT) / 100);
      }
    });
  };
}
