/** Reads a member's binary log from the source's position, and delivers it, until the connection ends. */
import type { CloudEvent } from 'cloudevents';
import type { SourceSettings } from '../api/source.ts';
import type { Transaction } from '../mysql/binlog/gtid-event.ts';
import { dumpOn } from '../mysql/binlog/stream-events-from-member.ts';
import { contains, EMPTY, type GtidSet, has, parseGtidSet, subtract, union } from '../mysql/gtid.ts';
import type { Target } from '../mysql/sql/connect.ts';
import type { Session } from '../mysql/sql/session.ts';
import { EventBuilder } from './build-events.ts';
import { restored } from './choose-log.ts';
import { committedChanges, type Step } from './log/committed-changes.ts';
import type { Selection } from './log/selection.ts';
import { gtidOf, type Position } from './position.ts';
import { TransactionSender } from './send-transactions.ts';
import { readCharsets, type ServerState } from './server.ts';

/** The member to read from, and what to read there. */
export interface LogChoice {
  readonly position: Position;
  readonly selection: Selection;
  readonly target: Target;
  /** A session on the target, which becomes the dump. */
  readonly session: Session;
  readonly state: ServerState;
  /** The only transactions to read, on a secondary, whose log may also have errant ones. */
  readonly only?: GtidSet | undefined;
}

export interface LogReading extends LogChoice {
  readonly settings: SourceSettings;
  readonly deliver: (event: CloudEvent<string>) => Promise<string | undefined>;
  readonly onSkipped: (what: string) => void;
  readonly onStep: (step: Step) => void;
  /** Ends the connections. */
  readonly signal: AbortSignal;
}

/** Resolves when the server ends the dump. Throws Stop, or the error that has ended the connection. */
export async function readLog(reading: LogReading): Promise<void> {
  const { settings, position, selection, target, session, state, only, signal } = reading;
  const builder = new EventBuilder(settings, await readCharsets(session, target, signal));
  const isIgnored = (transaction: Transaction): boolean =>
    position.has(transaction) || (only !== undefined && !has(only, transaction.source, transaction.number));
  const sender = new TransactionSender({ ...reading, builder, skip: settings.skip, isIgnored });
  // Ask for the last transaction again, to see that its GTID has not been given to another one.
  const last = parseGtidSet(position.last?.gtid ?? '');
  const again = contains(state.purged, last) ? EMPTY : last;
  const unwanted = only ? subtract(state.executed, only) : EMPTY;
  const dump = dumpOn(session, subtract(union(position.done, unwanted), again), signal, !only);
  let transaction: Transaction | undefined;
  for await (const step of committedChanges(dump, selection)) {
    if (step.is === 'begin') transaction = step.transaction;
    if (transaction && position.isContradictedBy(transaction, step))
      throw restored(
        position,
        `The Mysql has lost the transaction ${gtidOf(transaction)}, and has used its GTID again.`,
      );
    reading.onStep(step);
    await sender.take(step);
  }
}
