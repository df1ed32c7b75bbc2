/**
 * The transaction at which a member's applier or recovery has stopped. performance_schema keeps it until that
 * channel or the server starts again. The error's text is not read: it quotes statements and rows.
 */

import { contains, parseGtidSet } from '../gtid.ts';
import type { ApplierError, MemberAnswer, MemberState } from '../members.ts';
import type { MemberSession } from '../sql/member.ts';
import type { LastClone } from './clone.ts';

/** A coordinator repeats the error of its worker, and has its own when it cannot read the relay log. */
const errorsQuery = (gtidColumn: string): string =>
  `SELECT CHANNEL_NAME AS channel, LAST_ERROR_NUMBER AS errno, ${gtidColumn} AS gtid` +
  ' FROM performance_schema.replication_applier_status_by_worker WHERE LAST_ERROR_NUMBER <> 0' +
  " UNION ALL SELECT CHANNEL_NAME, LAST_ERROR_NUMBER, ''" +
  ' FROM performance_schema.replication_applier_status_by_coordinator WHERE LAST_ERROR_NUMBER <> 0';

/** ER_REPLICA_WORKER_STOPPED_PREVIOUS_THD_ERROR: the cause is in another worker. */
const FOLLOWS_ANOTHER = 3030;

/** The error is void once a clone has dropped the data. */
export async function applierReport(
  session: MemberSession,
  state: MemberState | undefined,
  executed: string,
  { half }: LastClone,
): Promise<Partial<Pick<MemberAnswer, 'applierError' | 'trouble'>>> {
  const applierError = half || state === 'ONLINE' ? undefined : await readApplierError(session, executed);
  return applierError ? { applierError, trouble: applierTrouble(applierError) } : {};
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
    .map(({ errno, gtid }) => ({ errno: Number(errno), gtid: gtid?.includes(':') ? gtid : '' }))
    .filter(({ errno }) => errno !== FOLLOWS_ANOTHER);
  const named = errors.filter(({ gtid }) => gtid);
  if (named.length === 0) return errors[0];
  // one channel keeps its error after the other has applied the transaction
  return named
    .filter(({ gtid }) => !contains(parseGtidSet(executed), parseGtidSet(gtid)))
    .sort((a, b) => a.gtid.length - b.gtid.length || a.gtid.localeCompare(b.gtid))[0];
}

/** Follows the member's name. */
export const applierTrouble = ({ errno, gtid }: ApplierError): string =>
  `cannot apply ${gtid || 'a transaction'} (error ${errno})`;

const OF_RESOURCES: ReadonlySet<number> = new Set([
  ...[3, 1021, 1026, 1598, 1878], // a write has failed, or the disk is full
  ...[5, 1037, 1038, 1041, 1135], // memory and threads
  ...[1205, 1213], // locks
  ...[1053, 1317], // a shutdown or KILL
]);

/** The member's data is not at fault, so a clone would cure nothing. */
export const isOfResources = ({ errno }: ApplierError): boolean => OF_RESOURCES.has(errno);

/** A database, table, column, key, routine, trigger or event exists already; a row has children. */
const OF_SURPLUS: ReadonlySet<number> = new Set([1007, 1022, 1050, 1060, 1062, 1304, 1359, 1451, 1537, 1586]);

/** The member has something that the primary lacked when it ran the transaction. */
export const showsSurplus = ({ errno }: ApplierError): boolean => OF_SURPLUS.has(errno);
