/**
 * Reads the stopword settings of a table's full-text indexes. InnoDB keeps the settings of the session that
 * created the table's first such index.
 */
import { fromHex } from '../agent-protocol/hex.ts';

export interface Stopwords {
  readonly isOn: boolean;
  /** The table that holds the stopwords, as `database/table`, or an empty string for the default list. */
  readonly list: string;
}

/**
 * An SQL condition that is true if InnoDB stores the name in `@table` unchanged. InnoDB encodes special
 * characters and DOS device names.
 */
const PLAIN =
  "@table REGEXP '^[0-9A-Za-z_]+/[0-9A-Za-z_]+$' AND LOWER(@table) NOT REGEXP '(^|/)(con|prn|aux|nul|com[1-9]|lpt[1-9])(/|$)'";
/**
 * An SQL expression for InnoDB's internal spelling of the name in `@table`. innodb_ft_aux_table also accepts
 * the unencoded name, but the server then crashes during the rebuild.
 */
const INNODB_NAME = `IFNULL((SELECT REPLACE(SUBSTRING_INDEX(PATH, '/', -2), '.ibd', '')
  FROM information_schema.INNODB_TABLESPACES_BRIEF WHERE NAME = @table LIMIT 1), IF(${PLAIN}, @table, NULL))`;
const setting = (key: string): string =>
  `(SELECT VALUE FROM information_schema.INNODB_FT_CONFIG WHERE \`KEY\` = '${key}')`;

/**
 * The statements that read the stopword settings of the table in `@table` (`database/table` in utf8mb3). One
 * of them returns a row, which `stopwordsIn` parses. Check first that the table is readable, because these
 * statements crash the server if its tablespace is discarded.
 */
export const READ_STOPWORDS: readonly string[] = [
  `SET GLOBAL innodb_ft_aux_table = ${INNODB_NAME}`,
  `SET innodb_ft_user_stopword_table = NULL, @list = NULLIF(${setting('stopword_table_name')}, '')`,
  // This statement fails if the stopword table no longer exists. InnoDB then uses the default list.
  'SET innodb_ft_user_stopword_table = @list',
  `SELECT CONCAT_WS(' ', 'stopwords', ${setting('use_stopword')}, HEX(IFNULL(@@innodb_ft_user_stopword_table, '')))`,
  'SET GLOBAL innodb_ft_aux_table = NULL',
];

/**
 * A query for the global stopword settings, which a new session or an applier would use for a new index.
 * `stopwordsIn` parses its result.
 */
export const SERVER_STOPWORDS = `SELECT CONCAT_WS(' ', 'stopwords', @@global.innodb_ft_enable_stopword,
  HEX(COALESCE(@@global.innodb_ft_user_stopword_table, @@global.innodb_ft_server_stopword_table, '')))`;

export function stopwordsIn(output: string): Stopwords | undefined {
  const [, isOn, list = ''] = /^stopwords ([01]) (\w*)$/m.exec(output) ?? [];
  return isOn ? { isOn: isOn === '1', list: fromHex(list) } : undefined;
}
