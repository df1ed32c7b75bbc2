/** Manages the agent's sessions with its own MySQL server, and reads the server's status. */

import { existsSync } from 'node:fs';
import type { Texts } from '../../mysql/agent-protocol/agent-published-values.ts';
import { ARE_TEST_WRITES_REQUESTED } from '../../mysql/agent-protocol/disk-codecs.ts';
import { dialectFor } from '../../mysql/dialect-for-version.ts';
import type { Dialect } from '../../mysql/dialects/dialect.ts';
import { IS_PROBE_ANNOUNCED } from '../../mysql/group/admin-port-probe-sql.ts';
import { IS_CATCHING_UP } from '../../mysql/group/catch-up-state.ts';
import { IS_TAKING_OVER } from '../../mysql/group/detect-unfinished-election.ts';
import { IS_STANDALONE } from '../../mysql/group/standalone.ts';
import type { MemberRole, MemberState } from '../../mysql/members-interface.ts';
import type { Queryable, Row, Sql } from '../../mysql/sql/queryable.ts';
import { quoteText } from '../../mysql/sql/quote.ts';
import { inSession, Session } from '../../mysql/sql/session.ts';
import { NEVER_WAIT_FOR_GROUP } from '../../mysql/sql/session-init-sql.ts';
import { messageOf } from '../../util/error-message.ts';
import type { Log } from '../../util/log-types.ts';
import type { PublishPort } from '../tasks/publish-values-for-reconciler.ts';
import type { StatusPort } from '../tasks/run-loop-iteration.ts';
import { Disconnected, type Status } from '../tasks/task-types.ts';
import { localLogin } from './local-login.ts';

/** The timeout of a statement in the agent's main loop, which runs about once a second. */
const TICK_TIMEOUT_MS = 2_000;
/** The default timeout of a statement that runs in the background. */
const BACKGROUND_TIMEOUT_MS = 10_000;
/**
 * The wait_timeout of the agent's persistent session. The reconciler reads the agent's findings from that
 * session's user variables. If the agent hangs, the server closes the session after this time, so that stale
 * findings disappear.
 */
const IDLE_TIMEOUT_SECONDS = 60;

const statusQuery = ({ ownRole }: Dialect): string =>
  `SELECT IFNULL(MAX(IF(MEMBER_ID = @@server_uuid, MEMBER_STATE, NULL)), 'OFFLINE') AS state, ${ownRole} AS role, COUNT(*) AS total,` +
  ` ${IS_PROBE_ANNOUNCED} AS probe, ${ARE_TEST_WRITES_REQUESTED} AS vouch, ${IS_CATCHING_UP} AS behind,` +
  ` SUM(MEMBER_STATE = 'ONLINE' AND MEMBER_ID <> @@server_uuid) AS peers,` +
  ` SUM(MEMBER_STATE = 'UNREACHABLE') AS unreachable, @@global.super_read_only AS readonly, ${IS_STANDALONE} AS marked FROM performance_schema.replication_group_members`;

/**
 * The member's own MySQL server. The `Sql` methods use the agent's one persistent session, and are for quick
 * statements in its main loop. After a timeout they fail at once until the next `status` call reconnects, so
 * a hung server delays an iteration of the loop by only one timeout.
 */
export class LocalServer implements Sql, StatusPort, PublishPort {
  /** The server's @@version, read when the agent last connected. */
  version = '';
  dialect: Dialect = dialectFor('');
  /**
   * The number of SET statements that the agent has sent to open sessions or publish values. They are
   * subtracted from the server's count, so that they are not mistaken for client activity.
   */
  ownSets = 0;
  /**
   * True if the last status query found that the reconciler is requesting a test of the connection to another
   * member.
   */
  isProbeAnnounced = false;
  /** True if the last status query found that another member's agent asks for test writes. */
  areTestWritesRequested = false;
  readonly #socket: string;
  readonly #log: Log;
  #session: Session | undefined;
  #connection = 0;
  #lastRefusal = '';

  constructor(socket: string, log: Log) {
    this.#socket = socket;
    this.#log = log;
  }

  async status(): Promise<Status> {
    let row: Row | undefined;
    let isTakingOver = false;
    try {
      if (!this.#session?.isOpen) await this.#connect();
      const [found] = await this.rows(statusQuery(this.dialect));
      if (found?.role === 'PRIMARY' && found.readonly === '1')
        isTakingOver = (await this.value(`SELECT ${IS_TAKING_OVER}`)) === '1';
      row = found;
    } catch (error) {
      this.#session?.close();
      this.#logRefusal(error);
    }
    this.isProbeAnnounced = row?.probe === '1';
    this.areTestWritesRequested = row?.vouch === '1';
    const standalone = row?.state === 'OFFLINE' && row.marked === '1';
    return {
      state: standalone ? 'ONLINE' : ((row?.state as MemberState | undefined) ?? 'DOWN'),
      role: standalone ? 'PRIMARY' : ((row?.role as MemberRole | null | undefined) ?? undefined),
      total: standalone ? 1 : Number(row?.total ?? 0),
      unreachable: Number(row?.unreachable ?? 0),
      hasOnlinePeer: Number(row?.peers) > 0,
      onlinePeers: Number(row?.peers ?? 0),
      standalone,
      isTakingOver,
      isCatchingUp: row?.state === 'OFFLINE' && row.behind === '1',
      version: row ? this.version : '',
      connection: this.#connection,
    };
  }

  /**
   * Stores the agent's findings for the reconciler in user variables of the persistent session, which works
   * even on a read-only server or a full volume. src/mysql/report/agent-values.ts reads them.
   */
  async setPublished(texts: Texts): Promise<void> {
    const assignments = Object.entries(texts).map(([name, text]) => `, @agent_${name} = ${quoteText(text)}`);
    await this.results(`SET @agent = 1${assignments.join('')}`);
    this.ownSets += 1;
  }

  /** Runs `work` in a new session and closes that afterwards. Use it for background work. */
  inSession<Value>(
    signal: AbortSignal | undefined,
    work: (sql: Sql & Queryable) => Promise<Value>,
    timeout: number = BACKGROUND_TIMEOUT_MS,
  ): Promise<Value> {
    return inSession({ ...localLogin(this.#socket), timeout, signal }, (sql) => {
      this.ownSets += 1;
      return work(sql);
    });
  }

  /** Opens a separate session, which the caller must close. */
  async open(): Promise<Session> {
    const session = await Session.open({ ...localLogin(this.#socket), timeout: TICK_TIMEOUT_MS });
    this.ownSets += 1;
    return session;
  }

  async results(statements: string, timeout?: number): Promise<Row[][]> {
    return this.#current.results(statements, timeout);
  }

  async rows(statements: string, timeout?: number): Promise<Row[]> {
    return this.#current.rows(statements, timeout);
  }

  async value(statements: string, timeout?: number): Promise<string | undefined> {
    return this.#current.value(statements, timeout);
  }

  close(): void {
    this.#session?.close();
  }

  get #current(): Session {
    if (!this.#session) throw new Disconnected('the server has not started');
    return this.#session;
  }

  async #connect(): Promise<void> {
    if (!existsSync(this.#socket)) throw new Disconnected('the server has no socket');
    this.#session = await Session.open({ ...localLogin(this.#socket), timeout: TICK_TIMEOUT_MS });
    this.#connection += 1;
    this.version =
      (await this.value(`SET SESSION wait_timeout = ${IDLE_TIMEOUT_SECONDS}; SELECT @@version`)) ?? '';
    this.dialect = dialectFor(this.version);
    await this.results(NEVER_WAIT_FOR_GROUP).catch(() => undefined);
  }

  #logRefusal(error: unknown): void {
    if (error instanceof Disconnected || messageOf(error) === this.#lastRefusal) return;
    this.#lastRefusal = messageOf(error);
    this.#log(`the server refuses the agent: ${this.#lastRefusal}`, 'warn');
  }
}
