/**
 * Finds the sessions of transactions that were read from the log of a secondary or from the bucket. A
 * secondary logs the ID of its applier thread, so only the member that was the primary knows the session.
 */
import { GtidSetBuilder } from '../../mysql/binlog/gtid-set-builder.ts';
import { summarizeTransactions, type TransactionSummary } from '../../mysql/binlog/summarize-transactions.ts';
import { EMPTY, type GtidSet, has, intersection, isEmpty, subtract } from '../../mysql/gtid.ts';
import { messageOf } from '../../util/error-message.ts';
import { isPurge, type MemberLog } from './member-files.ts';

type OnSession = (one: TransactionSummary) => void;

/** Collects transactions by the server on which they were first committed. */
export class ByOrigin {
  readonly sets = new Map<number, GtidSetBuilder>();
  count = 0;

  add({ origin, source, number }: TransactionSummary): void {
    const set = this.sets.get(origin) ?? new GtidSetBuilder();
    this.sets.set(origin, set);
    set.add(source, number);
    this.count += 1;
  }
}

/** Identifies a transaction across timelines and chains, in which its GTID alone may be reused. */
export const identityOf = ({ source, number, committedAt }: TransactionSummary): string =>
  `${source}:${number} ${committedAt}`;

const UNKNOWN_SESSIONS =
  'the search by session has left out transactions whose session is unknown, because the member that was their primary has not served them: search without --session to see them';

export class SessionFinder {
  readonly #logs: readonly MemberLog[];
  readonly #note: (text: string) => void;

  constructor(logs: readonly MemberLog[], note: (text: string) => void) {
    this.#logs = logs;
    this.#note = note;
  }

  /** Returns the summaries with each session that a member still knows. */
  async withSessions(summaries: TransactionSummary[]): Promise<TransactionSummary[]> {
    const unknown = new ByOrigin();
    for (const one of summaries) if (one.session === undefined) unknown.add(one);
    const sessions = new Map<string, number | undefined>();
    await this.#read(unknown, (one) => sessions.set(identityOf(one), one.session));
    return summaries.map((one) => ({ ...one, session: one.session ?? sessions.get(identityOf(one)) }));
  }

  /** Returns those of the transactions that one of the sessions has written. */
  async findOf(sessions: readonly number[], unknown: ByOrigin): Promise<GtidSet> {
    const found = new GtidSetBuilder();
    let known = 0;
    await this.#read(unknown, ({ session, source, number }) => {
      known += 1;
      if (sessions.some((one) => one === session)) found.add(source, number);
    });
    if (known < unknown.count) this.#note(UNKNOWN_SESSIONS);
    return found.set;
  }

  async #read({ sets }: ByOrigin, onSession: OnSession): Promise<void> {
    for (const log of this.#logs) {
      const wanted = intersection(sets.get(log.serverId)?.set ?? EMPTY, subtract(log.executed, log.purged));
      if (isEmpty(wanted)) continue;
      await readSessions(log, wanted, onSession).catch((error: unknown) => {
        if (!isPurge(error))
          this.#note(`the sessions in the log of ${log.name} could not be read: ${messageOf(error)}`);
      });
    }
  }
}

async function readSessions({ files }: MemberLog, wanted: GtidSet, onSession: OnSession): Promise<void> {
  let unread = wanted;
  for await (const { read, added } of files(wanted)) {
    await summarizeTransactions(
      read(wanted),
      (one) => one.session !== undefined && onSession(one),
      ({ source, number }) => has(wanted, source, number) && has(added, source, number),
    );
    unread = subtract(unread, added);
    if (isEmpty(unread)) return;
  }
}
