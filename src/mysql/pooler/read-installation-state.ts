/**
 * Reads which of the pooler's procedures, account and grants are installed on a server. The installation
 * record is stored as an attribute of the operator's account.
 */
import { OPERATOR_USER, POOLER_USER } from '../../api/operator-account-names.ts';
import type { AccountName, PoolerSetup } from '../members-interface.ts';
import { USER_ACCOUNTS } from '../source/cloud-provider-accounts-and-schemas.ts';
import { jsonIn, type Sql } from '../sql/queryable.ts';
import { GATE, PROBE } from './procedure-names.ts';

/**
 * The record of the pooler's installation. MySQL merges it into the attribute of the operator's account,
 * where null removes a key.
 */
export interface PoolerRecord {
  /** The MySQL version on which the procedure that detects session state has passed its self-test. */
  readonly proven?: string | null;
  readonly account?: { readonly digest: string; readonly fingerprint: string | undefined };
  readonly refusal?: PoolerSetup['refusal'] | null;
}

/**
 * The maximum number of accounts to list that lack EXECUTE on the pooler's procedure for detecting session
 * state. More would not fit into a member report. The rest are listed once these have the grant.
 */
const MAX_UNGRANTED = 200;

const isRoutine = (routine: string, schemaColumn: string): string =>
  `(${schemaColumn}, ROUTINE_NAME, ROUTINE_TYPE) = ('${routine.replace('.', "', '")}', 'PROCEDURE')`;
const exists = (routine: string): string =>
  `EXISTS (SELECT 1 FROM information_schema.ROUTINES WHERE ${isRoutine(routine, 'ROUTINE_SCHEMA')})`;
const grantsOn = (routine: string): string =>
  `SELECT 1 FROM mysql.procs_priv p WHERE ${isRoutine(routine, 'Db')} AND FIND_IN_SET('Execute', Proc_priv)`;
/**
 * Returns an SQL condition that is true if the account in row `u` of mysql.user has EXECUTE on the routine.
 */
export const hasExecuteGrantSql = (routine: string): string =>
  `EXISTS (${grantsOn(routine)} AND p.Host = u.Host AND p.User = u.User)`;

/** An SQL expression that returns the stored PoolerRecord as JSON. */
export const RECORD = `(SELECT User_attributes->'$.metadata.pooler' FROM mysql.user WHERE Host = '%' AND User = '${OPERATOR_USER}')`;
/**
 * An SQL expression for a hash of the pooler's account. It changes with anything that could keep the pooler
 * from logging in, or from calling the procedure that checks for a serving primary.
 */
export const ACCOUNT_FINGERPRINT = `(SELECT LEFT(SHA2(CONCAT_WS(' ', HEX(authentication_string), ssl_type, account_locked, password_expired), 256), 16)
  FROM mysql.user u WHERE Host = '%' AND User = '${POOLER_USER}' AND ${hasExecuteGrantSql(GATE)})`;

/**
 * Lists the unlocked user accounts that lack EXECUTE on the pooler's procedure for detecting session state.
 * That excludes roles, which are locked. The operator's accounts are excluded too: each member creates them
 * locally, so a replicated GRANT could fail on a secondary.
 */
const UNGRANTED = `SELECT User, Host FROM mysql.user u WHERE account_locked = 'N' AND NOT ${hasExecuteGrantSql(PROBE)} AND ${USER_ACCOUNTS}
  ORDER BY Host, User LIMIT ${MAX_UNGRANTED}`;
const SETUP = `SELECT ${exists(PROBE)} AS probe, ${exists(GATE)} AS gate, EXISTS (${grantsOn(PROBE)}) AS grants,
  @@version AS version, ${RECORD} AS record, ${ACCOUNT_FINGERPRINT} AS fingerprint,
  (SELECT JSON_ARRAYAGG(JSON_OBJECT('user', CONVERT(User USING utf8mb4), 'host', CONVERT(Host USING utf8mb4))) FROM (${UNGRANTED}) u) AS ungranted`;

/** Reads the state of the pooler's installation on a server. Requires MySQL 8.0.21 or later. */
export async function readPoolerInstallation(server: Sql): Promise<PoolerSetup> {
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
