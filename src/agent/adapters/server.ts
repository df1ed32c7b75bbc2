/** The member's own server. */

import { existsSync } from 'node:fs';
import { dialectFor } from '../../mysql/dialect.ts';
import type { Dialect } from '../../mysql/dialects/dialect.ts';
import { IS_TAKING_OVER } from '../../mysql/group/election.ts';
import { IS_PROBE_ANNOUNCED } from '../../mysql/group/probe.ts';
import { IS_STANDALONE } from '../../mysql/group/standalone.ts';
import type { MemberRole, MemberState } from '../../mysql/members.ts';
import type { Texts } from '../../mysql/protocol/values.ts';
import { NEVER_WAIT_FOR_GROUP } from '../../mysql/sql/preamble.ts';
import type { Queryable, Row, Sql } from '../../mysql/sql/queryable.ts';
import { quoteText } from '../../mysql/sql/quote.ts';
import { inSession, Session } from '../../mysql/sql/session.ts';
import { messageOf } from '../../util/message-of.ts';
import type { StatusPort } from '../tasks/loop.ts';
import type { PublishPort } from '../tasks/publisher.ts';
import { Disconnected, type Status } from '../tasks/task.ts';
import { localLogin } from './local-login.ts';

/** Milliseconds for a statement of a tick, and by default for one in the background. */
const [TICK_TIMEOUT, BACKGROUND_TIMEOUT] = [2_000, 10_000];
/** Seconds. The server then ends the session of an agent that hangs, so that what it has published does not count any more. */
const IDLE_TIMEOUT = 60;

const statusQuery = ({ ownRole }: Dialect): string =>
  `SELECT IFNULL(MAX(IF(MEMBER_ID = @@server_uuid, MEMBER_STATE, NULL)), 'OFFLINE') AS state, ${ownRole} AS role, COUNT(*) AS total,` +
  ` ${IS_PROBE_ANNOUNCED} AS probe, SUM(MEMBER_STATE = 'ONLINE' AND MEMBER_ID <> @@server_uuid) AS peers,` +
  ` SUM(MEMBER_STATE = 'UNREACHABLE') AS unreachable, @@global.super_read_only AS readonly, ${IS_STANDALONE} AS marked FROM performance_schema.replication_group_members`;

/**
 * As `Sql`, it is the one session that the agent keeps, for quick statements within a tick. After a timeout, all of them fail at once until the next
 * status connects again, so a server that hangs costs a tick one timeout.
 */
export class Server implements Sql, StatusPort, PublishPort {
  /** `SELECT @@version`, as of the last connection. */
  version = '';
  dialect: Dialect = dialectFor('');
  /** The SET statements that have opened a session or published, which are no sign of a client. */
  ownSets = 0;
  /** As of the last status. */
  isProbeAnnounced = false;
  readonly #socket: string;
  readonly #log: (message: string) => void;
  #session: Session | undefined;
  #connection = 0;
  #lastRefusal = '';

  constructor(socket: string, log: (message: string) => void) {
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
      this.#noteRefusal(error);
    }
    this.isProbeAnnounced = row?.probe === '1';
    const standalone = row?.state === 'OFFLINE' && row.marked === '1';
    return {
      state: standalone ? 'ONLINE' : ((row?.state as MemberState | undefined) ?? 'DOWN'),
      role: standalone ? 'PRIMARY' : ((row?.role as MemberRole | null | undefined) ?? undefined),
      total: standalone ? 1 : Number(row?.total ?? 0),
      unreachable: Number(row?.unreachable ?? 0),
      hasOnlinePeer: Number(row?.peers) > 0,
      standalone,
      isTakingOver,
      version: row ? this.version : '',
      connection: this.#connection,
    };
  }

  /** As user variables of this session: that works on a read-only server and a full volume (src/mysql/report/agent.ts reads them). */
  async setPublished(texts: Texts): Promise<void> {
    const assignments = Object.entries(texts).map(([name, text]) => `, @agent_${name} = ${quoteText(text)}`);
    await this.results(`SET @agent = 1${assignments.join('')}`);
    this.ownSets += 1;
  }

  /** A session of its own, for work in the background. */
  inSession<Value>(
    signal: AbortSignal | undefined,
    work: (sql: Sql & Queryable) => Promise<Value>,
    timeout: number = BACKGROUND_TIMEOUT,
  ): Promise<Value> {
    return inSession({ ...localLogin(this.#socket), timeout, signal }, (sql) => {
      this.ownSets += 1;
      return work(sql);
    });
  }

  /** For one that outlasts a piece of work. The caller closes it. */
  async open(): Promise<Session> {
    const session = await Session.open({ ...localLogin(this.#socket), timeout: TICK_TIMEOUT });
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
    this.#session = await Session.open({ ...localLogin(this.#socket), timeout: TICK_TIMEOUT });
    this.#connection += 1;
    this.version = (await this.value(`SET SESSION wait_timeout = ${IDLE_TIMEOUT}; SELECT @@version`)) ?? '';
    this.dialect = dialectFor(this.version);
    await this.results(NEVER_WAIT_FOR_GROUP).catch(() => undefined);
  }

  #noteRefusal(error: unknown): void {
    if (error instanceof Disconnected || messageOf(error) === this.#lastRefusal) return;
    this.#lastRefusal = messageOf(error);
    this.#log(`the server refuses the agent: ${this.#lastRefusal}`);
  }
}
