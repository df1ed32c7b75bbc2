/** Searches the error log for writes that Group Replication has rejected. */
import { faultyTablesIn } from '../../../mysql/agent-protocol/table-check-codecs.ts';
import { REJECTED_TICKS, type RejectedWritesPort } from '../../tasks/tables/report-rejected-writes.ts';
import type { PodContext } from '../shared-dependencies.ts';

/** The error log code of "Table %s does not use the InnoDB storage engine", which names no database. */
const NOT_INNODB = "'MY-011541'";
/** The error log code of "Table %s does not have any PRIMARY KEY", which names no database. */
const NO_KEY = "'MY-011542'";
/** The error log code of "Transaction of size %llu exceeds specified limit". */
const TOO_LARGE = "'MY-011608'";

const TABLE =
  "SUBSTRING(LEFT(DATA, CHAR_LENGTH(DATA) - CHAR_LENGTH(SUBSTRING_INDEX(DATA, ' does not ', -1)) - 10), LOCATE('Table ', DATA) + 6)";
const SIZE = "CAST(SUBSTRING_INDEX(SUBSTRING_INDEX(DATA, 'of size ', -1), ' ', 1) AS UNSIGNED)";

const rejections = (cursor: number, seconds: number, maxTables: number): string =>
  `SELECT /*+ SET_VAR(group_concat_max_len = 8192) */ UNIX_TIMESTAMP(MAX(LOGGED)) * 1000000 AS latest,
    MAX(IF(ERROR_CODE = ${TOO_LARGE}, ${SIZE}, 0)) AS bytes,
    SUBSTRING_INDEX(GROUP_CONCAT(DISTINCT CASE ERROR_CODE WHEN ${NOT_INNODB} THEN 'engine:' WHEN ${NO_KEY} THEN 'key:' END,
      HEX(LEFT(${TABLE}, 64))), ',', ${maxTables}) AS faulty
  FROM performance_schema.error_log WHERE ERROR_CODE IN (${NOT_INNODB}, ${NO_KEY}, ${TOO_LARGE})
    AND UNIX_TIMESTAMP(LOGGED) * 1000000 > GREATEST(${cursor}, (UNIX_TIMESTAMP() - ${seconds}) * 1000000)`;

export const rejectedWritesPort = ({ server }: PodContext): RejectedWritesPort => ({
  async rejections(cursor, seconds, maxTables) {
    const [row] = await server.rows(rejections(cursor, seconds, maxTables));
    if (!row?.latest) return undefined;
    return { cursor: Number(row.latest), bytes: Number(row.bytes), tables: faultyTablesIn(row.faulty ?? '') };
  },
  sizeLimit: async () =>
    Number(await server.value('SELECT @@global.group_replication_transaction_size_limit')),
});

export const rejectedWritesTicks = ({ env }: PodContext): number =>
  Number(env.REJECTED_TICKS || REJECTED_TICKS);
