/** The `backup history` command, which prints the transactions that match a query as lines of JSON. */
import type { History, HistoryLine } from '../../api/history.ts';
import { Permanent } from '../../errors.ts';
import { messageOf } from '../../util/error-message.ts';
import type { BackupJobContext } from '../job/context-and-shared-paths.ts';
import { readSettings } from '../job/settings.ts';
import { storeFrom } from '../store/from-env.ts';
import { type Store, StoreError } from '../store/store.ts';
import { findMembers } from './find-members.ts';
import { parseQuery, type Query } from './query.ts';
import { notesOnUnknownNames, withParents } from './read-catalog.ts';
import { Search } from './search.ts';
import { surveyBucket } from './survey-bucket.ts';

const PROGRESS_INTERVAL_MS = 3_000;
const MAX_NOTES = 20;
/** How long a failing store is retried by default. It is shorter than in a backup, because a user waits. */
const STORE_RETRY_SECONDS = '20';

export interface HistoryJob extends Omit<BackupJobContext, 'store'> {
  readonly store: Store | undefined;
}

/** Runs the command, and resolves with its exit code. The last line that it prints is `end` or `error`. */
export async function printHistory(
  env: Readonly<Record<string, string | undefined>>,
  print: (line: HistoryLine) => void,
  run: Pick<BackupJobContext, 'clock' | 'signal'>,
): Promise<number> {
  try {
    const query = parseQuery(env.HISTORY_QUERY);
    const store = env.STORE_BUCKET ? storeFrom({ STORE_RETRY_SECONDS, ...env }) : undefined;
    const say = (progress: string) => print({ progress });
    const { transactions, ...rest } = await searchHistory(query, {
      ...run,
      settings: readSettings(env),
      store,
      say,
    });
    for (const transaction of transactions) print({ transaction });
    print({ end: { ...rest, count: transactions.length } });
    return 0;
  } catch (error) {
    print({ error: messageOf(error) });
    return 1;
  }
}

/** Searches all sources that answer, and reports its progress to `say`. Throws Permanent if none does. */
export async function searchHistory(query: Query, job: HistoryJob): Promise<History> {
  const { store, clock, say, signal } = job;
  const notes = new Set<string>();
  const note = (text: string): void => {
    if (notes.size < MAX_NOTES) notes.add(text);
  };
  const withoutBucket = (error: unknown): undefined => {
    if (!(error instanceof StoreError)) throw error;
    note(`the bucket could not be read, nor checked for reused GTIDs: ${error.message}`);
  };
  let search: Search | undefined;
  const timer = setInterval(
    () => say(search?.progress ?? 'looking for the binary log'),
    PROGRESS_INTERVAL_MS,
  );
  try {
    const bucket = store && (await surveyBucket({ ...job, store }, note).catch(withoutBucket));
    const now = clock().getTime() * 1_000;
    const members = await findMembers(job, bucket?.newest, note);
    if (!bucket && !members) {
      const why = [...notes].join('; ') || 'there is neither a running member nor a bucket';
      throw new Permanent(
        `${why}. A search needs a running member, or the store, namespace and name under which the log was archived`,
      );
    }
    const logs = members?.logs ?? [];
    search = new Search(await withParents(query, logs, note), { members, bucket, now, note, signal });
    const history = await search.run();
    if (history.transactions.length === 0)
      for (const text of await notesOnUnknownNames(query, logs)) note(text);
    signal.throwIfAborted();
    return { ...history, ...(notes.size > 0 && { notes: [...notes] }) };
  } finally {
    clearInterval(timer);
  }
}
