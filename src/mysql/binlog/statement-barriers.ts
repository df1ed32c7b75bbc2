/**
 * Makes a parallel replay finish each transaction with DDL or a statement-format event before it starts a
 * later one. MySQL 8.4 derives the dependencies of CREATE TABLE … SELECT from its rows alone, so a worker can
 * write to the table before it exists. That stops the replay, and the rollback of the creation can crash the
 * server.
 */
import { open } from 'node:fs/promises';
import { crc32 } from 'node:zlib';
import { CHECKSUM_BYTES } from './event-splitter.ts';
import { mayHaveStatement, withoutCommitParent } from './gtid-event.ts';

export class StatementBarriers {
  readonly #changed: { readonly position: number; readonly event: Buffer }[] = [];
  #isAfterStatement = false;

  /** Takes the GTID event of each transaction in log order, with its position in the current file. */
  see(first: Buffer, position: number): void {
    if (this.#isAfterStatement) this.#changed.push({ position, event: asBarrier(first) });
    this.#isAfterStatement = mayHaveStatement(first);
  }

  /** Changes the current file, once it is written. The next transaction is then taken to be in a new file. */
  async writeTo(path: string): Promise<void> {
    if (this.#changed.length === 0) return;
    await using file = await open(path, 'r+');
    for (const { position, event } of this.#changed.splice(0))
      await file.write(event, 0, event.length, position);
  }
}

function asBarrier(first: Buffer): Buffer {
  const end = first.length - CHECKSUM_BYTES;
  const event = withoutCommitParent(first);
  const hasChecksum = first.readUInt32LE(end) === crc32(first.subarray(0, end));
  if (hasChecksum) event.writeUInt32LE(crc32(event.subarray(0, end)), end);
  return event;
}
