/**
 * Runs the ordinary replication channel through which a member that is far behind catches up before it joins
 * (docs/adr/0058). Inside the group, it would queue every new transaction in memory until it had caught up.
 */
import { Retryable } from '../../errors.ts';
import type { HostAndPort } from '../group/admin-port-probe-sql.ts';
import { isResourceError } from '../group/applier-error.ts';
import {
  CATCH_UP_CHANNEL,
  CATCH_UP_NAME,
  canCatchUp,
  FOR_CATCH_UP,
  ID_BIT,
  IS_CATCHING_UP,
  readCatchUpChannel,
} from '../group/catch-up-state.ts';
import { ignoreMissingChannel } from '../group/pause-follower-channel.ts';
import { contains, parseGtidSet } from '../gtid.ts';
import type { Access, CatchUpChannel } from '../members-interface.ts';
import { killMatchingSessions } from '../sessions/kill.ts';
import { serverError } from '../sql/classify-errors.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { getLock } from '../sql/named-lock.ts';
import { quoteText } from '../sql/quote.ts';

/** The lock that keeps one reconciler from restoring the server_id while another starts the channel. */
const LOCK = "'mysql_operator.catch_up'";

/** A member joins once it reaches its donor's transactions within this time. */
const NEAR_SECONDS = 5;
/**
 * How often the receiver tries to connect, a second apart. A member whose new channel does not connect enters
 * the group however far behind it is, so one lost connection must not be enough.
 */
const CONNECT_ATTEMPTS = NEAR_SECONDS - 1;

const FILTERS = ['DO_DB', 'IGNORE_DB', 'DO_TABLE', 'IGNORE_TABLE', 'WILD_DO_TABLE', 'WILD_IGNORE_TABLE']
  .concat('REWRITE_DB')
  .map((filter) => `REPLICATE_${filter} = ()`);

const WORKERS = `performance_schema.replication_applier_status_by_worker w WHERE w.CHANNEL_NAME = ${CATCH_UP_NAME}`;

export interface CatchUpDonor extends HostAndPort {
  readonly uuid: string;
  /** The donor's gtid_executed. */
  readonly executed: string;
}

/**
 * Keeps the channel running, and waits some seconds for the donor's transactions. Returns true if the member
 * should join now: it has those transactions, or the channel does not work. In the latter case, distributed
 * recovery either succeeds or reports the cause.
 */
export async function catchUp(
  session: MemberSession,
  donor: CatchUpDonor,
  login: Access['replication'],
): Promise<boolean> {
  const { server } = session;
  if (!(await takeLock(session, 0))) return false;
  // Without persisted variables, nothing would keep a restarted server from starting the channel by itself.
  if ((await server.value('SELECT @@global.persisted_globals_load')) === '0') return true;
  if (await hasRefusedTransaction(session)) return true;
  const channel = await readCatchUpChannel(session);
  const isRunning = channel?.isApplying === true && channel.isReceiving && channel.donor === donor.uuid;
  const isNew = !isRunning && !(channel?.isApplying && (await hasUnapplied(session, channel)));
  if (isNew) await startChannel(session, donor, login);
  // The channel moves to another donor only after it has applied its relay log, because stopping the applier
  // waits for its transaction, which may take hours.
  else if (!isRunning) await server.query(`STOP REPLICA IO_THREAD ${FOR_CATCH_UP}`);
  const wait = `SELECT WAIT_FOR_EXECUTED_GTID_SET(${quoteText(donor.executed)}, ${NEAR_SECONDS})`;
  if ((await server.value(wait)) === '0' || (await hasRefusedTransaction(session))) return true;
  const after = isNew ? await readCatchUpChannel(session) : undefined;
  return after !== undefined && !after.isReceiving && after.received === '';
}

/**
 * Removes the channel with its relay log, and gives the server its usual id again. With `isUrgent`, a
 * transaction that is being applied is rolled back instead of awaited.
 */
export async function endCatchUp(session: MemberSession, { isUrgent = false } = {}): Promise<void> {
  const { server, version } = session;
  if (!canCatchUp(version)) return;
  if ((await server.value(`SELECT ${IS_CATCHING_UP} OR EXISTS (${CATCH_UP_CHANNEL})`)) !== '1') return;
  if (!(await takeLock(session, 2 * NEAR_SECONDS)))
    throw new Retryable('another command still works on the replication channel catch_up');
  if (isUrgent) await killWorkers(session);
  await dropChannel(session);
  await server.query('RESET PERSIST IF EXISTS skip_replica_start');
  await setServerId(session, 0);
}

async function startChannel(
  session: MemberSession,
  { host, port }: HostAndPort,
  { user, password }: Access['replication'],
): Promise<void> {
  const { server } = session;
  // If the receiver has stopped within a transaction, the applier would wait a minute for the rest of it.
  await killWorkers(session);
  await dropChannel(session);
  await setServerId(session, ID_BIT);
  // After a restart, the server has its usual id again, and so must not apply the rest of the relay log.
  await server.query('SET PERSIST_ONLY skip_replica_start = ON');
  try {
    await server.query(
      `CHANGE REPLICATION SOURCE TO SOURCE_HOST = ${quoteText(host)}, SOURCE_PORT = ${port}, SOURCE_AUTO_POSITION = 1,` +
        ` SOURCE_SSL = 1, SOURCE_CONNECT_RETRY = 1, SOURCE_RETRY_COUNT = ${CONNECT_ATTEMPTS} ${FOR_CATCH_UP}`,
    );
    // A new channel inherits the server's global filters, which would leave out rows.
    await server.query(`CHANGE REPLICATION FILTER ${FILTERS.join(', ')} ${FOR_CATCH_UP}`);
    await server.query(
      `START REPLICA USER = ${quoteText(user)} PASSWORD = ${quoteText(password)} ${FOR_CATCH_UP}`,
    );
  } catch (error) {
    if (serverError(error) !== undefined) await endCatchUp(session);
    throw error;
  }
}

const killWorkers = ({ server }: MemberSession): Promise<number> =>
  killMatchingSessions(
    server,
    `SELECT PROCESSLIST_ID AS id FROM performance_schema.threads WHERE THREAD_ID IN (SELECT THREAD_ID FROM ${WORKERS})`,
  );

async function dropChannel({ server }: MemberSession): Promise<void> {
  for (const statement of ['STOP REPLICA', 'RESET REPLICA ALL'])
    await server.query(`${statement} ${FOR_CATCH_UP}`).catch(ignoreMissingChannel);
}

async function setServerId({ server }: MemberSession, bit: number): Promise<void> {
  const usual = Number(await server.value('SELECT @@global.server_id')) % ID_BIT;
  await server.query(`SET GLOBAL server_id = ${usual + bit}`);
}

const takeLock = async ({ server }: MemberSession, waitSeconds: number): Promise<boolean> =>
  (await server.value(`SELECT ${getLock(LOCK, waitSeconds)}`)) === '1';

const hasUnapplied = async ({ server }: MemberSession, { received }: CatchUpChannel): Promise<boolean> =>
  !contains(
    parseGtidSet((await server.value('SELECT @@global.gtid_executed')) ?? ''),
    parseGtidSet(received),
  );

/** True if the applier has stopped at a transaction for a reason that a new attempt would meet again. */
async function hasRefusedTransaction({ server }: MemberSession): Promise<boolean> {
  const rows = await server.rows(
    `SELECT LAST_ERROR_NUMBER AS errno FROM ${WORKERS} AND LAST_ERROR_NUMBER <> 0`,
  );
  const errors = rows.map(({ errno }) => ({ errno: Number(errno), gtid: '' }));
  return errors.length > 0 && !errors.some(isResourceError);
}
