/** What a server has of what a pooler needs. The operator's account keeps the record, as an attribute. */
import { OPERATOR_USER, POOLER_USER } from '../../api/accounts.ts';
import type { AccountName, PoolerSetup } from '../members.ts';
import { USER_ACCOUNTS } from '../source/providers.ts';
import { jsonIn, type Sql } from '../sql/queryable.ts';
import { GATE, PROBE } from './routines.ts';

/** The server merges it into the attribute, and null removes a key. */
export interface PoolerRecord {
  /** The version on which the probe has found what it should. */
  readonly proven?: string | null;
  readonly account?: { readonly digest: string; readonly fingerprint: string | undefined };
  readonly refusal?: PoolerSetup['refusal'] | null;
}

/** More would not fit into a report. The rest show once these have the grant. */
const MOST_UNGRANTED = 200;

const isRoutine = (routine: string, schemaColumn: string): string =>
  `(${schemaColumn}, ROUTINE_NAME, ROUTINE_TYPE) = ('${routine.replace('.', "', '")}', 'PROCEDURE')`;
const exists = (routine: string): string =>
  `EXISTS (SELECT 1 FROM information_schema.ROUTINES WHERE ${isRoutine(routine, 'ROUTINE_SCHEMA')})`;
const grantsOn = (routine: string): string =>
  `SELECT 1 FROM mysql.procs_priv p WHERE ${isRoutine(routine, 'Db')} AND FIND_IN_SET('Execute', Proc_priv)`;
/** A condition on a row `u` of mysql.user. */
export const mayCall = (routine: string): string =>
  `EXISTS (${grantsOn(routine)} AND p.Host = u.Host AND p.User = u.User)`;

/** An expression, as JSON. */
export const RECORD = `(SELECT User_attributes->'$.metadata.pooler' FROM mysql.user WHERE Host = '%' AND User = '${OPERATOR_USER}')`;
/** An expression that changes with whatever could keep the pooler from the gate. */
export const ACCOUNT_FINGERPRINT = `(SELECT LEFT(SHA2(CONCAT_WS(' ', HEX(authentication_string), ssl_type, account_locked, password_expired), 256), 16)
  FROM mysql.user u WHERE Host = '%' AND User = '${POOLER_USER}' AND ${mayCall(GATE)})`;

/** Roles are locked. Each member makes our other accounts by itself, so a logged GRANT could fail on a secondary. */
const UNGRANTED = `SELECT User, Host FROM mysql.user u WHERE account_locked = 'N' AND NOT ${mayCall(PROBE)} AND ${USER_ACCOUNTS}
  ORDER BY Host, User LIMIT ${MOST_UNGRANTED}`;
const SETUP = `SELECT ${exists(PROBE)} AS probe, ${exists(GATE)} AS gate, EXISTS (${grantsOn(PROBE)}) AS grants,
  @@version AS version, ${RECORD} AS record, ${ACCOUNT_FINGERPRINT} AS fingerprint,
  (SELECT JSON_ARRAYAGG(JSON_OBJECT('user', CONVERT(User USING utf8mb4), 'host', CONVERT(Host USING utf8mb4))) FROM (${UNGRANTED}) u) AS ungranted`;

/** Needs MySQL 8.0.21. */
export async function readSetup(server: Sql): Promise<PoolerSetup> {
  const [row = {}] = await server.rows(SETUP);
  const { proven, account, refusal } = jsonIn<PoolerRecord>(row.record) ?? {};
  const ifPresent = proven === row.version ? 'proven' : 'unproven';
  const ungranted = jsonIn<AccountName[]>(row.ungranted);
  return {
    probe: row.probe === '1' ? ifPresent : 'missing',
    hasGate: row.gate === '1',
    accountDigest: account?.fingerprint === row.fingerprint ? account?.digest : undefined,
    ungranted: Array.isArray(ungranted) ? ungranted : [],
    hasGrants: row.grants === '1',
    refusal: refusal ? { requestId: String(refusal.requestId), why: String(refusal.why) } : undefined,
  };
}
