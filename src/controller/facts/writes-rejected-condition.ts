/**
 * Derives the WritesRejected condition. It gives the cause and remedy of MySQL errors 3098, 3100 and 3231,
 * which the client's error message lacks.
 */
import { conditionOf } from '../../api/mysql.ts';
import type { RejectionReason } from '../../api/reasons.ts';
import { compareVersions } from '../../mysql/dialect-for-version.ts';
import { type IncompatibleTables, incompatibleTables } from '../../mysql/report/incompatible-tables.ts';
import { type RejectedWrites, rejectedWrites } from '../../mysql/report/rejected-writes.ts';
import type { Facts } from './facts.ts';

interface Rejection {
  readonly reason: RejectionReason;
  readonly message: string;
}

export function writesRejectedConditionOf({ primary, observed: { mysql } }: Facts): Rejection | undefined {
  const rejected = rejectedWrites(primary?.report);
  const before =
    primary?.name === mysql.status?.primary ? conditionOf(mysql.status, 'WritesRejected') : undefined;
  if (!rejected) {
    // Keep the last condition while the agent publishes nothing, as when it reconnects.
    const reason = before?.reason === 'IncompatibleTable' ? before.reason : 'TransactionTooLarge';
    return before && { reason, message: before.message };
  }
  const causes = [...ofTables(rejected), ...ofSize(rejected, primary?.report?.version)].join(' ');
  if (rejected.tables.length === 0)
    return causes ? { reason: 'TransactionTooLarge', message: causes } : undefined;
  const all = incompatibleTables(primary?.report);
  // The list of incompatible tables is unknown during a rescan, so keep the last message.
  const message = !all && before?.message.startsWith(causes + LIST) ? before.message : causes + listOf(all);
  return { reason: 'IncompatibleTable', message };
}

const LIST = ' Tables that take no writes: ';
const listOf = (all: IncompatibleTables | undefined): string => (all?.count ? `${LIST}${all.text}.` : '');

const ofTables = ({ tables }: RejectedWrites): readonly string[] =>
  tables.length === 0
    ? []
    : [
        `Writes that use ${tables.join(', ')} failed with error 3098: a group needs InnoDB tables with a primary key.`,
        'That includes tables which a write only reads, as in INSERT … SELECT.',
        'Use ALTER TABLE … ADD PRIMARY KEY or ENGINE = InnoDB, and declare the key in CREATE TABLE … SELECT.',
        'Dump and reload a MEMORY table instead, as some members may lack its rows.',
      ];

/**
 * The largest transaction for which compression is advised, as a multiple of the limit. The limit counts
 * compressed bytes, so it no longer protects the members' memory. docs/reference/compression.md has the
 * measurements behind this factor, the version and the row size.
 */
const MAX_COMPRESSED_FACTOR = 4;

const isSafeToCompress = (size: RejectedWrites['size'], version = '0'): boolean =>
  size !== undefined &&
  size.megabytes * 1e6 <= MAX_COMPRESSED_FACTOR * size.limit &&
  compareVersions(version, '8.0.33') >= 0;

const COMPRESS =
  'If none of its rows exceeds 1 MB, run it again after SET SESSION binlog_transaction_compression = ON.' +
  ' That needs SESSION_VARIABLES_ADMIN, and can stop a standby or another reader of the binary log: see docs/reference/compression.md.';

function ofSize({ size, writeSetLimit }: RejectedWrites, version: string | undefined): readonly string[] {
  const failures = [
    size && `A transaction of ${size.megabytes} MB failed with error 3100: the limit is ${size.limit} bytes.`,
    writeSetLimit &&
      `A transaction failed with error 3231: it changed too many rows for the limit of ${writeSetLimit} bytes.`,
  ].filter((text) => typeof text === 'string');
  if (failures.length === 0) return [];
  return [
    ...failures,
    isSafeToCompress(size, version) ? `${COMPRESS} Or split it:` : 'Split it:',
    'an UPDATE counts each row twice. Or raise spec.resources.limits.memory, of which the limit is 1/64, up to 144 MiB.',
    'spec.config.group_replication_transaction_size_limit overrides that without a restart, as for one large row, but a commit takes up to nine times its size in memory.',
  ];
}
