/**
 * The SQL by which the reconciler has a member's agent test another member's administrative port
 * (docs/adr/0043). The reconciler puts the address in a user variable of its session, and takes a named lock.
 * The agent polls that lock, and only while it is held runs the expensive query for the sessions' variables.
 * A client that takes the lock causes nothing but that query.
 */
import { OPERATOR_USER } from '../../api/operator-account-names.ts';
import { quoteText } from '../sql/quote.ts';

export interface HostAndPort {
  readonly host: string;
  readonly port: number;
}

const LOCK = "'mysql_operator.probe'";

export const requestProbe = ({ host, port }: HostAndPort): string =>
  `SET @probe = ${quoteText(`${host} ${port}`)}`;
export const ANNOUNCE_PROBE = `DO GET_LOCK(${LOCK}, 0)`;
export const IS_PROBE_ANNOUNCED = `IS_USED_LOCK(${LOCK}) IS NOT NULL`;

/**
 * Selects the session id and target address of each probe request. Only the operator's sessions count,
 * because any client could set a variable of that name.
 */
export const PROBE_REQUESTS =
  'SELECT t.PROCESSLIST_ID AS id, CONVERT(v.VARIABLE_VALUE USING utf8mb4) AS address' +
  ' FROM performance_schema.user_variables_by_thread v JOIN performance_schema.threads t USING (THREAD_ID)' +
  ` WHERE t.PROCESSLIST_USER = '${OPERATOR_USER}' AND v.VARIABLE_NAME = 'probe' LIMIT 20`;

/**
 * Formats the result of one port test, as the agent reports it to the reconciler. `id` is the connection id
 * of the session that requested the test.
 */
export const probeResult = (id: string, isOpen: boolean): string => `${id}_${isOpen ? 'open' : 'closed'}`;
