/**
 * The routines that a pooler calls. A routine is never replaced in place, because
 * pods of two releases overlap: a changed one gets the next number.
 */
import { OWNERS_SCHEMA } from '../../api/accounts.ts';

/** Any account may call it. One row (pin): a PinReason, or '' if it finds no state in the caller's session. */
export const PROBE = `${OWNERS_SCHEMA}.pooler_probe_1`;

/** One row (is_open, server_uuid). is_open is 1 on a primary that serves, unless a planned change is announced. */
export const GATE = `${OWNERS_SCHEMA}.pooler_gate_1`;

/** All that the pooler's account may do. By the first it finds the session of another pod's client, for a KILL. */
export const POOLER_GRANTS: readonly string[] = [
  'SELECT ON performance_schema.session_connect_attrs',
  `EXECUTE ON PROCEDURE ${GATE}`,
];

/**
 * The connection attribute that names the client of a pooler's server session, as `ID:N` for its Nth one. Any
 * pod finds the session for a KILL by it.
 */
export const CLIENT_ATTRIBUTE = '_pooler_client';
