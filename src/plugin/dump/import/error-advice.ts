/** Advice on how to fix the errors that the server returns for statements of a dump. */

export const KEY_ADVICE =
  'A group needs a primary key in every table. Add one in the dump, set sql_generate_invisible_primary_key in spec.config, or import into a new Mysql of size 1.';
export const NO_DATABASE_ADVICE = 'The dump names no database: choose one with --database.';
export const EXISTS_ADVICE =
  'The dump does not drop existing tables: drop them, or import into an empty database.';
export const PACKET_ADVICE = 'Raise max_allowed_packet in spec.config.';
export const LIMIT_ADVICE =
  'raise spec.resources.limits.memory or group_replication_transaction_size_limit in spec.config.';
export const SPLIT_ADVICE = 'Pass --split-transactions if its rows may be committed in parts';
const ENCODING_ADVICE =
  'If the file was saved by an editor, its encoding may differ from that in its SET NAMES (utf8mb4 without one).';
const VALUE_ADVICE = `The value does not fit the column's type or character set: an emoji, for example, needs utf8mb4. A table that names no character set gets that of its database, so check SHOW CREATE TABLE. ${ENCODING_ADVICE}`;
const PRIMARY_ADVICE = 'The primary may have changed. Import again when the Mysql is Healthy.';
const LONG_INDEX_ADVICE =
  'Index a prefix, as in KEY (url(255)). For UNIQUE, a prefix also refuses values that only begin alike; UNIQUE ((SHA2(url, 256))) covers the whole value, but tells upper from lower case.';
const EXPRESSION_ADVICE = 'Make it a plain column that a trigger fills, or move it into a view.';
const CHECK_ADVICE = 'Write the CHECK as a comparison of plain columns, or replace it by a trigger.';

/** The advice to show with a server error, keyed by MySQL error number. */
export const ADVICE: Readonly<Record<string, string>> = {
  1046: NO_DATABASE_ADVICE,
  1050: EXISTS_ADVICE,
  1063: 'AUTO_INCREMENT needs an integer column.',
  1064: "Rewrite it in MySQL's syntax. A name that MySQL reserves, such as rank or groups, needs backquotes.",
  1067: 'Change the default. A zero date needs an sql_mode without NO_ZERO_DATE.',
  1071: LONG_INDEX_ADVICE,
  1075: 'Add an index that begins with the AUTO_INCREMENT column.',
  1109: 'MySQL has the status and the variables in performance_schema, and lacks other such tables of MariaDB.',
  1115: 'Replace it in the dump with one that SHOW CHARACTER SET lists.',
  1118: 'InnoDB keeps less in a row than MyISAM: change long CHAR and VARCHAR columns to TEXT, and use ROW_FORMAT=DYNAMIC.',
  1153: PACKET_ADVICE,
  1166: 'Give the column a name of at most 64 characters.',
  1170: LONG_INDEX_ADVICE,
  1193: 'Remove that variable from the dump.',
  1265: VALUE_ADVICE,
  1273: 'Replace it in the dump with one that SHOW COLLATION lists.',
  1286: 'Change it to InnoDB.',
  1290: `${PRIMARY_ADVICE} A follower stays read-only until it is promoted.`,
  1300: ENCODING_ADVICE,
  1366: VALUE_ADVICE,
  1709: 'Use ROW_FORMAT=DYNAMIC, or index a shorter prefix.',
  1818: 'Change the column to YEAR on the source, and dump again: two digits do not tell the century.',
  2006: `The statement may be larger than max_allowed_packet. ${PRIMARY_ADVICE}`,
  2013: `The statement may be larger than max_allowed_packet. ${PRIMARY_ADVICE}`,
  3098: KEY_ADVICE,
  3100: `If the primary has changed, import again. Otherwise the transaction is too large for the group. ${SPLIT_ADVICE}, divide it in the file, or ${LIMIT_ADVICE}`,
  3102: EXPRESSION_ADVICE,
  3105: 'MariaDB dumps the values of generated columns. Dump the definitions with the rows, so that import can leave them out.',
  3231: `The transaction has too many rows for the group. ${SPLIT_ADVICE}, divide it in the file, or ${LIMIT_ADVICE}`,
  3758: 'Index a plain column that a trigger fills. In place of MD5() or SHA1(), an index can use SHA2().',
  3763: EXPRESSION_ADVICE,
  3770: 'Remove the default, and let a trigger set the value.',
  3812: CHECK_ADVICE,
  3814: CHECK_ADVICE,
  3818: CHECK_ADVICE,
};
