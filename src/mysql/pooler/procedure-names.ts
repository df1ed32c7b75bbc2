/**
 * Names the stored procedures that a pooler calls. A changed procedure gets the next number in its name
 * instead of replacing the old one, because pods of two releases run side by side during an upgrade.
 */
import { OWNERS_SCHEMA } from '../../api/operator-account-names.ts';

/**
 * The name of the procedure that checks whether the calling session has state that keeps its connection from
 * being shared. Every client account may call it. It returns one row with the column `pin`: a PinReason, or
 * '' if there is no such state.
 */
export const PROBE = `${OWNERS_SCHEMA}.pooler_probe_1`;

/**
 * The name of the procedure that tells a pooler whether it may send statements to this server. It returns one
 * row (is_open, server_uuid). is_open is 1 on a serving primary, unless a planned change of the primary is
 * announced.
 */
export const GATE = `${OWNERS_SCHEMA}.pooler_gate_1`;

/**
 * All privileges of the pooler's account. The pooler reads session_connect_attrs to find the target of a KILL
 * when that client is connected through another pod.
 */
export const POOLER_GRANTS: readonly string[] = [
  'SELECT ON performance_schema.session_connect_attrs',
  `EXECUTE ON PROCEDURE ${GATE}`,
];

/**
 * The connection attribute that identifies the client behind a pooler's server session, as `ID:N` for that
 * client's Nth session. Any pooler pod can use it to find the target of a KILL.
 */
export const CLIENT_ATTRIBUTE = '_pooler_client';
