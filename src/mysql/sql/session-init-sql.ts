/**
 * The first statement of each of our sessions. A session inherits the user's global settings and what
 * init_connect sets; this statement overrides those that change a result or a commit, and it sets the lock
 * timeouts.
 *
 * It does not override settings on which generated columns depend (div_precision_increment, lc_time_names),
 * or policies (default_table_encryption, sql_require_primary_key).
 */
import { OPERATOR_USER } from '../../api/operator-account-names.ts';
import { LOCK_TIMEOUT_SECONDS, SHORT_LOCK_TIMEOUT } from './lock-timeouts.ts';

const UNLIMITED = '18446744073709551615';
const YEAR_SECONDS = 31_536_000;

/** Assignments under which no SELECT is cut short or refused. scripts/job/clone.sh has them too. */
export const NO_LIMITS = `sql_select_limit = ${UNLIMITED}, sql_big_selects = ON, max_execution_time = 0`;

const NEVER_SLOW = `long_query_time = ${YEAR_SECONDS}`;
/**
 * An assignment that keeps the session's unindexed queries out of the slow log. log_queries_not_using_indexes
 * has no session value, but it skips statements that examine fewer rows than this limit.
 */
const NEVER_UNINDEXED = `min_examined_row_limit = ${UNLIMITED}`;
export const NO_SLOW_LOG = `${NEVER_SLOW}, ${NEVER_UNINDEXED}`;

const FOR_ANY_ACCOUNT = [
  NO_LIMITS,
  NEVER_SLOW,
  `${SHORT_LOCK_TIMEOUT}, innodb_lock_wait_timeout = ${LOCK_TIMEOUT_SECONDS}`,
  // These settings affect the meaning of a statement.
  "sql_mode = '', time_zone = '+00:00', sql_auto_is_null = OFF, sql_safe_updates = OFF",
  // These settings affect how results and errors are returned.
  'group_concat_max_len = 1048576, max_sort_length = 1024, sql_quote_show_create = ON',
  "lc_messages = 'en_US', sql_notes = ON, sql_buffer_result = OFF",
  // These settings affect how transactions run and commit.
  "autocommit = ON, completion_type = 'NO_CHAIN'" +
    " /*!50720 , transaction_read_only = OFF, transaction_isolation = 'REPEATABLE-READ' */",
].join(', ');

/** The assignments that need SESSION_VARIABLES_ADMIN since MySQL 8.0.27. */
const RESTRICTED = `${NEVER_UNINDEXED}, max_error_count = 1024`;

/**
 * The SET statement that initializes a session of an account without administrative privileges, as on a
 * follower's source. It includes SET NAMES, because a server may ignore the character set of the login.
 */
export const UNPRIVILEGED_PREAMBLE = `SET NAMES utf8mb4 COLLATE utf8mb4_general_ci, ${FOR_ANY_ACCOUNT}`;

const PREAMBLE = `${UNPRIVILEGED_PREAMBLE}, ${RESTRICTED}`;

/**
 * Returns the SET statement that initializes a session of this user. Variables that need
 * SESSION_VARIABLES_ADMIN are included only for the operator's account and the pod's local account.
 */
export const sessionInitSqlFor = (user: string | undefined): string =>
  user === OPERATOR_USER || user === 'mysql' ? PREAMBLE : UNPRIVILEGED_PREAMBLE;

/**
 * The SET statement that initializes a session of the mysql command-line client. It keeps the default
 * collation, so that a user's `--where` condition matches the same rows as in mysqldump.
 */
export const CLIENT_PREAMBLE = `SET NAMES utf8mb4, ${FOR_ANY_ACCOUNT}, ${RESTRICTED}`;

/**
 * Sets the consistency level at which statements never wait for the group. At any other level a new primary
 * holds back most statements, including KILL, and spec.config may set one at which reads wait for the
 * applier. The statement fails without the Group Replication plugin, and before 8.0.14.
 */
export const NEVER_WAIT_FOR_GROUP = "SET SESSION group_replication_consistency = 'EVENTUAL'";
