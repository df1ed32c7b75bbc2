/**
 * The SQL expressions that the readers of MySQL's grant tables share.
 *
 * Checksums and fingerprints that earlier releases have stored are computed from these expressions. An edit
 * that changes a value, or the order of the privileges, makes those accounts look changed after an upgrade.
 */
import { quoteText } from '../sql/quote.ts';
import { ALL_ON_TABLE } from './privileges.ts';

/** The lifetime in days of the password in a row of mysql.user, or NULL if the password never expires. */
const LIFETIME_DAYS = 'NULLIF(IFNULL(password_lifetime, @@global.default_password_lifetime), 0)';

/** The time at which the password in a row of mysql.user expires, or NULL if it never does. */
export const EXPIRES_AT: string = `password_last_changed + INTERVAL ${LIFETIME_DAYS} DAY`;

/** True if the password is older than its lifetime, and NULL if it has no lifetime. */
export const IS_PAST_LIFETIME: string = `${EXPIRES_AT} < NOW()`;

/** True if the password has expired. MySQL sets `password_expired` only for PASSWORD EXPIRE, not for age. */
export const IS_EXPIRED: string = `password_expired = 'Y' OR ${IS_PAST_LIFETIME}`;

/** The most days for which the status warns about a password before it expires. */
export const MAX_EXPIRY_WARNING_DAYS = 14;

/**
 * The time from which the status warns that the password expires: the last quarter of its lifetime, but no
 * more than MAX_EXPIRY_WARNING_DAYS. A new password therefore causes no warning, however short its lifetime.
 */
export const WARNS_AT: string = `${EXPIRES_AT} - INTERVAL LEAST(${LIFETIME_DAYS} * 24 DIV 4, ${MAX_EXPIRY_WARNING_DAYS * 24}) HOUR`;

/** The state of the password: 'expired', 'soon' if the status warns about it, and otherwise NULL. */
export const EXPIRY: string = `CASE WHEN ${IS_EXPIRED} THEN 'expired' WHEN ${WARNS_AT} < NOW() THEN 'soon' END`;

/** The privileges that have a column in mysql.db. */
const ON_DATABASE = [
  ...ALL_ON_TABLE,
  'ALTER ROUTINE',
  'CREATE ROUTINE',
  'CREATE TEMPORARY TABLES',
  'EVENT',
  'EXECUTE',
  'GRANT OPTION',
  'LOCK TABLES',
];
/** The privileges that have a column in mysql.user. The list begins with those of mysql.db. */
const ON_SERVER = [
  ...ON_DATABASE,
  'CREATE ROLE',
  'CREATE TABLESPACE',
  'CREATE USER',
  'DROP ROLE',
  'FILE',
  'PROCESS',
  'RELOAD',
  'REPLICATION CLIENT',
  'REPLICATION SLAVE',
  'SHOW DATABASES',
  'SHUTDOWN',
  'SUPER',
];
/** The privileges whose column in the grant tables is not named after them. */
const COLUMN_NAMES: Readonly<Record<string, string>> = {
  'CREATE TEMPORARY TABLES': 'Create_tmp_table',
  'GRANT OPTION': 'Grant',
  'REPLICATION CLIENT': 'Repl_client',
  'REPLICATION SLAVE': 'Repl_slave',
  'SHOW DATABASES': 'Show_db',
};

/** Returns the column of mysql.user and mysql.db that holds Y if the account has the privilege. */
export const columnOf = (privilege: string): string =>
  `${COLUMN_NAMES[privilege] ?? privilege.replaceAll(' ', '_')}_priv`;

/** The global privileges in a row of mysql.user, as a string with a Y or an N for each. */
export const SERVER_FLAGS: string = `CONCAT(${ON_SERVER.map(columnOf)})`;
/** The privileges in a row of mysql.db, as a string with a Y or an N for each. */
export const DATABASE_FLAGS: string = `CONCAT(${ON_DATABASE.map(columnOf)})`;

/** Returns the names of the privileges that have a Y in a value of SERVER_FLAGS or DATABASE_FLAGS. */
export const privilegesInFlags = (flags: string): string[] =>
  ON_SERVER.filter((_, position) => flags[position] === 'Y');

/** The number of users from which a scan of a grant table is cheaper than an index lookup for each user. */
const SCAN_FROM_USERS = 20;

/**
 * Returns a condition for the rows of these users. It also selects anonymous accounts, because MySQL can
 * prefer one of those to a user's own account.
 */
export const isAmong = (users: readonly string[]): string =>
  `${users.length < SCAN_FROM_USERS ? 'User' : 'CAST(User AS BINARY)'} IN (${['', ...users].map(quoteText)})`;

/**
 * True if MySQL prefers the account in this row to `user@%` for some clients on the network. `localhost` is
 * left out, because members run with skip_name_resolve, so that it matches only the server's socket.
 */
export const HAS_NARROWER_HOST = "Host NOT IN ('%', '', 'localhost')";
