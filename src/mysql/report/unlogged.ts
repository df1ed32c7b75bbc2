/**
 * Reads a server's signs of writes that have bypassed its binary log. The reconciler and the agent both do. The digests of performance_schema
 * count every statement that a client sends as text, but not those inside a prepared statement or a routine: these show only while their session lasts.
 */
import { OPERATOR_USER, REPLICATION_USER } from '../../api/accounts.ts';
import type { Marks, ServerSign, Signs } from '../protocol/unlogged.ts';

/** A digest keeps the case of a name, so this spelling tells the operator's own statements from a user's. scripts/lib/accounts.sh has it too. */
export const OWN_LOG_OFF = 'SET SESSION Sql_Log_Bin = 0';

/** How the digests of those begin: that one, and the one of scripts/lib/time-zones.sh, up to the first word that versions print differently. */
const OWN_DIGESTS = [
  'SET SESSION `Sql_Log_Bin` = ?',
  'SET SESSION `sql_log_bin` = ? , `sql_mode` = ? , `sql_safe_updates` =',
];
/** Earlier releases send this without a default database, at each join and password rotation. */
const EARLIER_DIGEST = 'SET SESSION `sql_log_bin` = ?';
/** The variable comes before the first `=` of an assignment. After it, it is only read. */
const SETS_LOG = /^SET (.*,)?[^,=]*\bsql_log_bin`? :?= (?!(ON|TRUE) ?(,|;|$))/is;
const IMPORTS = /^ALTER TABLE .* IMPORT (PARTITION .* )?TABLESPACE\b/s;

const MOST_DIGESTS = 500;
/**
 * A scan of 10,000 digests takes up to a tenth of a second. The row without a digest counts what found no room; when rows are sorted, the server
 * shows it with the text of another one.
 */
const DIGESTS = `SELECT SCHEMA_NAME AS db, IF(DIGEST IS NULL, '', DIGEST_TEXT) AS text,
    CAST(COUNT_STAR AS SIGNED) - CAST(SUM_ERRORS AS SIGNED) AS done, CAST(UNIX_TIMESTAMP(FIRST_SEEN) AS CHAR) AS since
  FROM performance_schema.events_statements_summary_by_digest
  WHERE DIGEST IS NULL OR DIGEST_TEXT LIKE 'SET %' AND LOWER(DIGEST_TEXT) LIKE '%sql_log_bin%' OR DIGEST_TEXT LIKE 'ALTER TABLE % IMPORT %'
  ORDER BY LAST_SEEN DESC LIMIT ${MOST_DIGESTS}`;

/** An expression. */
export const COUNTS_DIGESTS =
  "((SELECT COUNT(*) FROM performance_schema.setup_consumers WHERE NAME IN ('global_instrumentation', 'statements_digest') AND ENABLED = 'YES') = 2" +
  " AND EXISTS (SELECT 1 FROM performance_schema.setup_instruments WHERE NAME = 'statement/sql/set_option' AND ENABLED = 'YES'))";

/** The threads of replication and clone have no connection, or one of the operator's accounts. */
const SESSIONS = `SELECT ${COUNTS_DIGESTS} AS counts, MIN(t.PROCESSLIST_USER = 'mysql') AS only_local
  FROM (SELECT DISTINCT THREAD_ID FROM performance_schema.variables_by_thread WHERE VARIABLE_NAME = 'sql_log_bin' AND VARIABLE_VALUE = 'OFF') v
  JOIN performance_schema.threads t USING (THREAD_ID)
  WHERE (t.CONNECTION_TYPE IS NOT NULL OR t.NAME = 'thread/sql/event_worker') AND t.PROCESSLIST_USER NOT IN ('${OPERATOR_USER}', '${REPLICATION_USER}')`;

type Row = Readonly<Record<string, unknown>>;

export interface Digest {
  readonly database: string | undefined;
  readonly text: string;
  /** How often it has succeeded. */
  readonly done: number;
  /** When its row was made. */
  readonly since: string;
}

export interface SignsReading {
  readonly signs: Signs;
  readonly digests: readonly Digest[];
  /** False: the digests are switched off. */
  readonly isCounting: boolean;
}

/** The digests first: a session that turns the log off in between is then still seen as open, or changes the next mark. */
export async function readSigns(rows: (query: string) => Promise<readonly Row[]>): Promise<SignsReading> {
  const digests = (await rows(DIGESTS)).map(digestOf);
  const [{ counts, only_local: onlyLocal = null } = {}] = await rows(SESSIONS);
  const isCounting = Number(counts) === 1;
  const signs: Signs = {
    marks: marksOf(digests),
    ...(onlyLocal !== null && { open: Number(onlyLocal) === 1 ? 'local' : 'client' }),
    ...((!isCounting || digests.some(({ text }) => text === '')) && { isIncomplete: true }),
  };
  return { signs, digests, isCounting };
}

const digestOf = ({ db, text, done, since }: Row): Digest => ({
  database: db === null ? undefined : String(db),
  text: String(text ?? '').trim(),
  done: Number(done),
  since: String(since),
});

/** Without what is in parentheses, and without names that could pass for syntax. */
function outline(text: string): string {
  let depth = 0;
  return text.replace(/`[^`]*`|./gs, (token) => {
    depth += Number(token === '(') - Number(token === ')');
    if (depth > 0) return '';
    return token.length === 1 || /^`\w+`$/.test(token) ? token : '``';
  });
}

function signOf({ database, text, done }: Digest): ServerSign | undefined {
  if (done <= 0 || OWN_DIGESTS.some((own) => text.startsWith(own))) return undefined;
  if (text === EARLIER_DIGEST && database === undefined) return 'setSession';
  if (SETS_LOG.test(outline(text))) return 'set';
  return IMPORTS.test(outline(text)) ? 'import' : undefined;
}

/** With the time, as a count starts again with the server. */
function marksOf(digests: readonly Digest[]): Marks {
  const markOf = (all: readonly Digest[]): string =>
    `${all.map(({ since }) => since).sort()[0]}/${all.reduce((sum, { done }) => sum + done, 0)}`;
  return Object.fromEntries(
    [...Map.groupBy(digests, signOf)].flatMap(([sign, all]) => (sign ? [[sign, markOf(all)]] : [])),
  );
}
