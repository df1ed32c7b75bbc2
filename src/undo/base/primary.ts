/** Runs an undo's work on whichever member is the primary, and repeats it after a failover or a lock wait. */
import { setTimeout as pause } from 'node:timers/promises';
import { Disconnected, Permanent, Retryable } from '../../errors.ts';
import { keepOutOfDigests, queryGtidExecuted } from '../../mysql/checksum/prepare-session.ts';
import { isSessionError } from '../../mysql/copy/copy-errors.ts';
import { prepareTarget } from '../../mysql/copy/session-variables.ts';
import { timelineOf } from '../../mysql/group/timeline-marker-gtids.ts';
import { EMPTY, type GtidSet, parseGtidSet, union } from '../../mysql/gtid.ts';
import { serverError } from '../../mysql/sql/classify-errors.ts';
import { connect, type Target } from '../../mysql/sql/connect.ts';
import { SHORT_LOCK_TIMEOUT } from '../../mysql/sql/lock-timeouts.ts';
import { quoteText } from '../../mysql/sql/quote.ts';
import { messageOf } from '../../util/error-message.ts';
import { UndoSession } from './session.ts';

/**
 * The errors after which the same work may succeed: a shutdown, a lock timeout, a deadlock, a read-only
 * server, a killed statement, and a transaction that the group has rolled back.
 */
const TRANSIENT_ERRORS = [1053, 1205, 1213, 1290, 1317, 1836, 3098, 3101, 3796];
/**
 * The error for a duplicate key. The work is repeated after it, because a client may just have taken a unique
 * value, which the next attempt reports as a conflict.
 */
const ER_DUP_ENTRY = 1062;
/** A hook of Group Replication has failed: the member has left the group, or the transaction is too large. */
export const ER_RUN_HOOK = 3100;
/**
 * How long work is repeated after its first failure. An election takes seconds, and a full outage minutes.
 */
const RETRY_MS = 600_000;
const MAX_DUPLICATES = 3;
const ROW_LOCK_SECONDS = 10;
const IDLE_SECONDS = 60;

export class Primary implements Disposable {
  readonly #targets: () => Promise<readonly Target[]>;
  readonly #say: (progress: string) => void;
  #session: UndoSession | undefined;
  #executed = EMPTY;
  #timeline: string | undefined;
  /** Runs on each new session. */
  prepare: (session: UndoSession) => Promise<void> = async () => undefined;

  /** `targets` returns the addresses to try, in order. */
  constructor(targets: () => Promise<readonly Target[]>, say: (progress: string) => void) {
    this.#targets = targets;
    this.#say = say;
  }

  /** Runs `work` until it succeeds or fails for good. A failed attempt's transaction is rolled back. */
  async run<Value>(work: (session: UndoSession) => Promise<Value>): Promise<Value> {
    let deadline: number | undefined;
    for (let duplicates = 0; ; await pause(1_000)) {
      try {
        this.#session ??= await this.#open();
        return await work(this.#session);
      } catch (error) {
        const isTransient = await this.#isTransient(error);
        this.close();
        duplicates += Number(serverError(error) === ER_DUP_ENTRY);
        deadline ??= Date.now() + RETRY_MS;
        if (!isTransient || duplicates === MAX_DUPLICATES || Date.now() > deadline) throw error;
        this.#say(`trying again, because ${messageOf(error)}`);
      }
    }
  }

  async executed(): Promise<GtidSet> {
    this.#executed = parseGtidSet(await this.run(queryGtidExecuted));
    return this.#executed;
  }

  /** The transactions that are known to be committed, without asking the primary again. */
  get knownExecuted(): GtidSet {
    return this.#executed;
  }

  /**
   * Runs `work` with this GTID as `gtid_next`, unless the GTID has been committed already. `work` must commit
   * exactly one transaction or DDL statement.
   */
  async once(gtid: string, work: (session: UndoSession) => Promise<unknown>): Promise<void> {
    await this.run(async (session) => {
      // This statement waits while another session, such as that of an evicted pod, still owns the GTID.
      await session.run(`SET gtid_next = ${quoteText(gtid)}`);
      if (await session.number(`SELECT GTID_SUBSET(${quoteText(gtid)}, @@global.gtid_executed)`))
        return this.close();
      // Check that the server is still writable, because super_read_only does not refuse an empty transaction
      // or a FLUSH. On a former primary that has left its group, either would become an errant transaction.
      if (!(await isWritable(session))) throw new Retryable('the primary has become read-only');
      await work(session);
      await session.run("SET gtid_next = 'AUTOMATIC'");
    });
    this.#executed = union(this.#executed, parseGtidSet(gtid));
  }

  /** Runs `work` as the one transaction with this GTID. */
  transaction(gtid: string, work: (session: UndoSession) => Promise<void>): Promise<void> {
    return this.once(gtid, async (session) => {
      {
        using _ping = await begin(session);
        await work(session);
      }
      await session.run('COMMIT');
    });
  }

  /** Begins a transaction in a further session on the primary. It ends when `cleanup` is disposed. */
  async beginAnother(cleanup: DisposableStack): Promise<UndoSession> {
    const session = cleanup.adopt(await this.#open(), (one) => one.close());
    cleanup.use(await begin(session));
    return session;
  }

  async #isTransient(error: unknown): Promise<boolean> {
    if (error instanceof Retryable) return true;
    if (!isSessionError(error) || error.side !== 'source') return false;
    const number = serverError(error) ?? 0;
    if (number === ER_RUN_HOOK) return !(await isWritable(this.#session).catch(() => false));
    return error instanceof Disconnected || [...TRANSIENT_ERRORS, ER_DUP_ENTRY].includes(number);
  }

  async #open(): Promise<UndoSession> {
    let why = 'all members are read-only';
    for (const target of await this.#targets()) {
      let session: UndoSession | undefined;
      try {
        session = new UndoSession(await connect({ ...target, replyLimit: 0 }), 'source');
        if (await isWritable(session)) return await this.#prepared(session);
      } catch (error) {
        if (error instanceof Permanent) throw error;
        why = `${target.host} says: ${messageOf(error)}`;
      }
      session?.close();
    }
    throw new Retryable(`no primary takes writes (${why})`);
  }

  async #prepared(session: UndoSession): Promise<UndoSession> {
    const timeline = timelineOf(parseGtidSet(await queryGtidExecuted(session)));
    this.#timeline ??= timeline;
    if (timeline !== this.#timeline) {
      session.close();
      throw new Permanent(
        'the Mysql has been restored, created again or has lost data since this undo began',
      );
    }
    await keepOutOfDigests(session);
    await prepareTarget(session);
    // READ COMMITTED locks no gaps, so clients can insert beside the rows of the undo. With too little memory
    // for a long list of keys, the optimizer would scan the table, and wait for the locks of other rows.
    await session.run(
      `SET ${SHORT_LOCK_TIMEOUT}, innodb_lock_wait_timeout = ${ROW_LOCK_SECONDS}, transaction_isolation = 'READ-COMMITTED',
        binlog_format = ROW, range_optimizer_max_mem_size = 0`,
    );
    await this.prepare(session);
    return session;
  }

  /**
   * Closes the session, so that it does not sit idle during long work on the Job's private server. The next
   * call of `run` opens a new one.
   */
  close(): void {
    this.#session?.close();
    this.#session = undefined;
  }

  [Symbol.dispose](): void {
    this.close();
  }
}

/**
 * Begins a transaction with a short idle timeout, and pings the server until the result is disposed. If the
 * Job's node is lost, the pings stop, so the server ends the session and releases its row locks.
 */
async function begin(session: UndoSession): Promise<Disposable> {
  await session.run(`SET wait_timeout = ${IDLE_SECONDS}, net_read_timeout = ${IDLE_SECONDS}`);
  await session.run('BEGIN');
  return setInterval(() => session.run('DO 0').catch(() => undefined), (IDLE_SECONDS * 1_000) / 6);
}

const isWritable = async (session: UndoSession | undefined): Promise<boolean> =>
  (await session?.query('SELECT @@read_only', 10_000))?.[0]?.[0] === '0';
