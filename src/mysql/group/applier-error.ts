/**
 * Reads and classifies the error at which a member's applier or recovery has stopped. performance_schema
 * keeps it until the channel or the server restarts. Only a table's name is taken from the error's text,
 * which also quotes statements and rows.
 */

import { contains, parseGtidSet } from '../gtid.ts';
import type { ApplierError, MemberState, SuccessfulReport } from '../members-interface.ts';
import type { MemberSession } from '../sql/member-session.ts';
import type { LastClone } from './clone-status-and-threshold.ts';

/**
 * Returns a query for the last errors of replication workers and coordinators. A coordinator repeats its
 * worker's error, but has its own when it cannot read the relay log.
 */
const errorsQuery = (gtidColumn: string): string =>
  `SELECT CHANNEL_NAME AS channel, LAST_ERROR_NUMBER AS errno, ${gtidColumn} AS gtid, LEFT(LAST_ERROR_MESSAGE, 600) AS text` +
  ' FROM performance_schema.replication_applier_status_by_worker WHERE LAST_ERROR_NUMBER <> 0' +
  " UNION ALL SELECT CHANNEL_NAME, LAST_ERROR_NUMBER, '', ''" +
  ' FROM performance_schema.replication_applier_status_by_coordinator WHERE LAST_ERROR_NUMBER <> 0';

/** ER_REPLICA_WORKER_STOPPED_PREVIOUS_THD_ERROR: the cause is in another worker. */
const STOPPED_BY_OTHER_WORKER = 3030;

/**
 * Returns the fields of a member report that describe an applier error. The error is ignored if the member is
 * ONLINE, or if a clone has dropped its data.
 */
export async function applierReport(
  session: MemberSession,
  state: MemberState | undefined,
  executed: string,
  { hasDroppedData }: LastClone,
): Promise<Partial<Pick<SuccessfulReport, 'applierError' | 'trouble'>>> {
  const applierError =
    hasDroppedData || state === 'ONLINE' ? undefined : await readApplierError(session, executed);
  return applierError ? { applierError, trouble: describeApplierError(applierError) } : {};
}

async function readApplierError(
  { server, dialect }: MemberSession,
  executed: string,
): Promise<ApplierError | undefined> {
  const rows = await server.rows(
    errorsQuery(dialect.hasDataDictionary ? 'APPLYING_TRANSACTION' : 'LAST_SEEN_TRANSACTION'),
  );
  const errors = rows
    .filter(({ channel }) => channel?.startsWith('group_replication_'))
    .map(({ errno, gtid, text }) => ({
      errno: Number(errno),
      gtid: gtid?.includes(':') ? gtid : '',
      ...tableIn(text ?? ''),
    }))
    .filter(({ errno }) => errno !== STOPPED_BY_OTHER_WORKER);
  const named = errors.filter(({ gtid }) => gtid);
  if (named.length === 0) return errors[0];
  // Skip transactions that have been applied since. The recovery and applier channels each keep their error
  // even after the other has applied the transaction.
  return named
    .filter(({ gtid }) => !contains(parseGtidSet(executed), parseGtidSet(gtid)))
    .sort((a, b) => a.gtid.length - b.gtid.length || a.gtid.localeCompare(b.gtid))[0];
}

/**
 * Matches the table in the error of a row event. The pattern is anchored, so that it cannot match within a
 * quoted statement or value.
 */
const FAILED_TABLE =
  /^(?:Worker \d+ failed executing transaction '[^']*'[^;]*; )?(?:Could not execute \w+ event on table ([^;]+); |Column \d+ of table '([^']+)' cannot )/;

export function tableIn(text: string): Pick<ApplierError, 'table'> {
  const [, ofRows, ofColumn] = FAILED_TABLE.exec(text) ?? [];
  const table = (ofRows ?? ofColumn)?.replace(/\p{C}/gu, '?');
  return table ? { table } : {};
}

/** Describes an applier error in a phrase that follows the member's name in a message. */
export const describeApplierError = ({ errno, gtid, table }: ApplierError): string =>
  `cannot apply ${gtid || 'a transaction'} (error ${errno}${table ? ` in ${table}` : ''})`;

const RESOURCE_ERRORS: ReadonlySet<number> = new Set([
  ...[3, 1021, 1026, 1598, 1878], // A write has failed, or the disk is full.
  ...[5, 1037, 1038, 1041, 1135], // The server is out of memory or threads.
  ...[1205, 1213], // A lock wait has timed out or deadlocked.
  ...[1053, 1317], // A shutdown or KILL has interrupted the applier.
]);

/**
 * True if the applier lacked a resource or was interrupted. The data is not at fault, so a clone would not
 * help.
 */
export const isResourceError = ({ errno }: ApplierError): boolean => RESOURCE_ERRORS.has(errno);

/**
 * The errors that reveal extra data on a member: a database, table, column, key, routine, trigger or event
 * already exists, or a row still has child rows.
 */
const EXTRA_DATA_ERRORS: ReadonlySet<number> = new Set([
  1007, 1022, 1050, 1060, 1062, 1304, 1359, 1451, 1537, 1586,
]);

/**
 * True if the error suggests that the member has data that the primary lacked when it ran the transaction.
 * MySQL also raises these errors on equal data, when it applies a statement differently than it ran it.
 */
export const showsExtraData = ({ errno }: ApplierError): boolean => EXTRA_DATA_ERRORS.has(errno);
