/**
 * The routines that a pooler calls, and its own account. A routine is never replaced in place, because
 * pods of two releases overlap: a changed one gets the next number.
 */
import { OWNERS_SCHEMA } from '../../api/accounts.ts';

/** May only call the gate. */
export const POOLER_USER = 'mysql_pooler';

/** Any account may call it. One row (pin): a PinReason, or '' if it finds no state in the caller's session. */
export const PROBE = `${OWNERS_SCHEMA}.pooler_probe_1`;

/** One row (is_open, server_uuid). is_open is 1 on a primary that serves, unless a planned change is announced. */
export const GATE = `${OWNERS_SCHEMA}.pooler_gate_1`;
