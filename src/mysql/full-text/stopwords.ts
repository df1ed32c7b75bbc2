/** The stopwords of a table's full-text indexes. InnoDB keeps those of the session that made the first one. */
import { fromHex } from '../protocol/hex.ts';

export interface Stopwords {
  readonly isOn: boolean;
  /** The table that has them, as `database/table`; empty for the default list. */
  readonly list: string;
}

/** Names that InnoDB spells as they are. It encodes other characters, and the names of DOS devices. */
const PLAIN =
  "@table REGEXP '^[0-9A-Za-z_]+/[0-9A-Za-z_]+$' AND LOWER(@table) NOT REGEXP '(^|/)(con|prn|aux|nul|com[1-9]|lpt[1-9])(/|$)'";
/** Only InnoDB's own spelling will do: it takes another one too, and then crashes at the rebuild. */
const INNODB_NAME = `IFNULL((SELECT REPLACE(SUBSTRING_INDEX(PATH, '/', -2), '.ibd', '')
  FROM information_schema.INNODB_TABLESPACES_BRIEF WHERE NAME = @table LIMIT 1), IF(${PLAIN}, @table, NULL))`;
const setting = (key: string): string =>
  `(SELECT VALUE FROM information_schema.INNODB_FT_CONFIG WHERE \`KEY\` = '${key}')`;

/**
 * For the table in `@table`, which is `database/table` in utf8mb3. One of them has a row, for `stopwordsIn`. Read a row of the table first: the server
 * crashes at one whose tablespace is discarded.
 */
export const READ_STOPWORDS: readonly string[] = [
  `SET GLOBAL innodb_ft_aux_table = ${INNODB_NAME}`,
  `SET innodb_ft_user_stopword_table = NULL, @list = NULLIF(${setting('stopword_table_name')}, '')`,
  // fails for a list that is gone, in whose place InnoDB takes the default one
  'SET innodb_ft_user_stopword_table = @list',
  `SELECT CONCAT_WS(' ', 'stopwords', ${setting('use_stopword')}, HEX(IFNULL(@@innodb_ft_user_stopword_table, '')))`,
  'SET GLOBAL innodb_ft_aux_table = NULL',
];

/** In the same form, those that a new session and so each applier would give an index. */
export const SERVER_STOPWORDS = `SELECT CONCAT_WS(' ', 'stopwords', @@global.innodb_ft_enable_stopword,
  HEX(COALESCE(@@global.innodb_ft_user_stopword_table, @@global.innodb_ft_server_stopword_table, '')))`;

export function stopwordsIn(output: string): Stopwords | undefined {
  const [, isOn, list = ''] = /^stopwords ([01]) (\w*)$/m.exec(output) ?? [];
  return isOn ? { isOn: isOn === '1', list: fromHex(list) } : undefined;
}
