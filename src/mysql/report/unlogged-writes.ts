/**
 * Reads a server's evidence of writes that bypassed its binary log, for both the reconciler and the agent.
 * The statement digests of performance_schema count every statement that a client sends as text. They miss
 * prepared statements and routines, whose change of sql_log_bin is visible only while the session lasts.
 */
import { OPERATOR_USER, REPLICATION_USER } from '../../api/operator-account-names.ts';
import type {
  IndicatorTokens,
  ServerEvidence,
  ServerIndicator,
} from '../agent-protocol/unlogged-writes-codecs.ts';

/**
 * The statement with which the operator turns off binary logging. Statement digests preserve the odd letter
 * case, which distinguishes it from a user's statement. scripts/lib/accounts.sh uses the same spelling.
 */
export const OWN_LOG_OFF = 'SET SESSION Sql_Log_Bin = 0';

/**
 * The digest prefixes of the operator's own statements that turn off binary logging: `OWN_LOG_OFF`, and the
 * one in scripts/lib/time-zones.sh up to the first word that MySQL versions print differently.
 */
const OWN_DIGESTS = [
  'SET SESSION `Sql_Log_Bin` = ?',
  'SET SESSION `sql_log_bin` = ? , `sql_mode` = ? , `sql_safe_updates` =',
];
/**
 * A statement digest that may come from either a user or the operator.
 *
 * Legacy (pods of 3b61ee4): That release sends `SET SESSION sql_log_bin = 0` without a default database at
 * each join and password rotation, so this spelling is a separate indicator of unlogged writes.
 */
const EARLIER_DIGEST = 'SET SESSION `sql_log_bin` = ?';
/**
 * Matches a SET that may turn sql_log_bin off. The variable must come before the first `=` of an assignment,
 * because after it the variable is only read.
 */
const SETS_LOG = /^SET (.*,)?[^,=]*\bsql_log_bin`? :?= (?!(ON|TRUE) ?(,|;|$))/is;
const IMPORTS = /^ALTER TABLE .* IMPORT (PARTITION .* )?TABLESPACE\b/s;

const MAX_DIGESTS = 500;
/**
 * Selects the digests of statements that set sql_log_bin or import a tablespace. A scan of 10,000 digests
 * takes up to a tenth of a second. The row with a NULL digest counts the statements for which the table had
 * no room. Its text is blanked, because a sorted result shows it with the text of another row.
 */
const DIGESTS = `SELECT SCHEMA_NAME AS db, IF(DIGEST IS NULL, '', DIGEST_TEXT) AS text,
    CAST(COUNT_STAR AS SIGNED) - CAST(SUM_ERRORS AS SIGNED) AS done, CAST(UNIX_TIMESTAMP(FIRST_SEEN) AS CHAR) AS since
  FROM performance_schema.events_statements_summary_by_digest
  WHERE DIGEST IS NULL OR DIGEST_TEXT LIKE 'SET %' AND LOWER(DIGEST_TEXT) LIKE '%sql_log_bin%' OR DIGEST_TEXT LIKE 'ALTER TABLE % IMPORT %'
  ORDER BY LAST_SEEN DESC LIMIT ${MAX_DIGESTS}`;

/** An SQL condition that is true if performance_schema records the digests of SET statements. */
export const COUNTS_DIGESTS =
  "((SELECT COUNT(*) FROM performance_schema.setup_consumers WHERE NAME IN ('global_instrumentation', 'statements_digest') AND ENABLED = 'YES') = 2" +
  " AND EXISTS (SELECT 1 FROM performance_schema.setup_instruments WHERE NAME = 'statement/sql/set_option' AND ENABLED = 'YES'))";

/**
 * A query for sessions that have sql_log_bin off now. `only_local` is NULL if there are none, and 1 if all
 * belong to the local account. Replication and clone threads are left out: they have no connection, or use
 * one of the operator's accounts.
 */
const SESSIONS = `SELECT ${COUNTS_DIGESTS} AS counts, MIN(t.PROCESSLIST_USER = 'mysql') AS only_local
  FROM (SELECT DISTINCT THREAD_ID FROM performance_schema.variables_by_thread WHERE VARIABLE_NAME = 'sql_log_bin' AND VARIABLE_VALUE = 'OFF') v
  JOIN performance_schema.threads t USING (THREAD_ID)
  WHERE (t.CONNECTION_TYPE IS NOT NULL OR t.NAME = 'thread/sql/event_worker') AND t.PROCESSLIST_USER NOT IN ('${OPERATOR_USER}', '${REPLICATION_USER}')`;

type Row = Readonly<Record<string, unknown>>;

export interface StatementDigest {
  readonly database: string | undefined;
  readonly text: string;
  /** The number of times that the statement has succeeded. */
  readonly done: number;
  /** When the digest's row was created (FIRST_SEEN), in seconds since the epoch. */
  readonly since: string;
}

export interface EvidenceReading {
  readonly evidence: ServerEvidence;
  readonly digests: readonly StatementDigest[];
  /** False if statement digests are disabled in performance_schema. */
  readonly isCounting: boolean;
}

/**
 * Reads the evidence of unlogged writes. Digests are read before sessions, so a session that turns logging
 * off between the two queries is either seen as open, or shows in the digests of the next reading.
 */
export async function readEvidence(
  rows: (query: string) => Promise<readonly Row[]>,
): Promise<EvidenceReading> {
  const digests = (await rows(DIGESTS)).map(digestOf);
  const [{ counts, only_local: onlyLocal = null } = {}] = await rows(SESSIONS);
  const isCounting = Number(counts) === 1;
  const evidence: ServerEvidence = {
    marks: marksOf(digests),
    ...(onlyLocal !== null && { open: Number(onlyLocal) === 1 ? 'local' : 'client' }),
    ...((!isCounting || digests.some(({ text }) => text === '')) && { isIncomplete: true }),
  };
  return { evidence, digests, isCounting };
}

const digestOf = ({ db, text, done, since }: Row): StatementDigest => ({
  database: db === null ? undefined : String(db),
  text: String(text ?? '').trim(),
  done: Number(done),
  since: String(since),
});

/**
 * Simplifies a digest text for matching. It removes everything in parentheses, and blanks quoted names that
 * could be mistaken for syntax.
 */
function outline(text: string): string {
  let depth = 0;
  return text.replace(/`[^`]*`|./gs, (token) => {
    depth += Number(token === '(') - Number(token === ')');
    if (depth > 0) return '';
    return token.length === 1 || /^`\w+`$/.test(token) ? token : '``';
  });
}

function indicatorOf({ database, text, done }: StatementDigest): ServerIndicator | undefined {
  if (done <= 0 || OWN_DIGESTS.some((own) => text.startsWith(own))) return undefined;
  if (text === EARLIER_DIGEST && database === undefined) return 'setSession';
  if (SETS_LOG.test(outline(text))) return 'set';
  return IMPORTS.test(outline(text)) ? 'import' : undefined;
}

/**
 * Returns a token for each kind of statement that suggests unlogged writes, such as `SET sql_log_bin`. The
 * token changes whenever such a statement succeeds again. It holds the time of the first statement as well as
 * the count, because a restart resets the count.
 */
function marksOf(digests: readonly StatementDigest[]): IndicatorTokens {
  const markOf = (all: readonly StatementDigest[]): string =>
    `${all.map(({ since }) => since).sort()[0]}/${all.reduce((sum, { done }) => sum + done, 0)}`;
  return Object.fromEntries(
    [...Map.groupBy(digests, indicatorOf)].flatMap(([indicator, all]) =>
      indicator ? [[indicator, markOf(all)]] : [],
    ),
  );
}
