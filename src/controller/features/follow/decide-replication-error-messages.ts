/**
 * Builds the message that explains why a follower's replication has stopped and how to fix it. Errors appear
 * only by number, because MySQL's error text may contain row values and password hashes.
 */
import type { MysqlSpec } from '../../../api/mysql.ts';
import type { FollowerChannelStatus } from '../../../mysql/agent-protocol/follower-channel-status-codec.ts';

const SEED =
  'delete this Mysql and its volume claims, which discards its copy of the data, and apply it again';
const SEED_AGAIN = `check that the source still has all data, ${SEED}`;
/** The advice for a follower whose source has lost transactions. */
const SAVE_AND_SEED = `this Mysql may have the only copy of them, so export it or promote it. To follow again after an export, ${SEED}`;

const CONNECTION_ADVICE: Readonly<Record<string, string>> = {
  1045: 'refuses the login: correct the Secret that spec.follow.credentialsSecret names',
  1142: 'has withdrawn a privilege of the account: grant it again',
  1227: 'has withdrawn a privilege of the account: grant it again',
  2026: 'fails the TLS handshake: it needs TLS, with a certificate of the CA in spec.follow.caSecret if that is set',
  13117: 'cannot be replicated from: it needs gtid_mode = ON',
};

const TOO_LARGE =
  'is too large for a group: raise group_replication_transaction_size_limit in spec.config, and spec.resources.limits.memory to leave room for nine times its size';

/**
 * The advice for a transaction that does not fit the follower's tables. Leaving it out would make the
 * follower differ from its source without a sign, but a new copy has its result.
 */
const DOES_NOT_FIT =
  "cannot be applied to the data here, and the primary's log names the table. Either the data differ from the source's, or the source has run a statement " +
  'that MySQL cannot replicate, such as a joined DELETE of a parent and its child. It is retried and never skipped, so remove the cause if you can. ' +
  `Otherwise only a new copy gets past it: stop such statements on the source, ${SEED_AGAIN}`;

const APPLIER_ADVICE: Readonly<Record<string, string>> = {
  // A missing row, a duplicate key, two foreign key errors, and a column of another type.
  1032: DOES_NOT_FIT,
  1062: DOES_NOT_FIT,
  1451: DOES_NOT_FIT,
  1452: DOES_NOT_FIT,
  1677: DOES_NOT_FIT,
  13146: DOES_NOT_FIT,
  3098: `changes a table that has no primary key or is not InnoDB: correct the table on the source, then ${SEED_AGAIN}`,
  3161: `creates a table that is not InnoDB: convert it on the source, then ${SEED_AGAIN}`,
  3635: `changes a table without a primary key: add one on the source, then ${SEED_AGAIN}`,
  3100: `${TOO_LARGE}. If the source compressed it, docs/reference/compression.md says when binlog_transaction_compression is safe instead`,
  3231: TOO_LARGE,
};

export function replicationErrorMessage(
  { state, error, gtid }: FollowerChannelStatus,
  { host, port = 3306, credentialsSecret, caSecret }: NonNullable<MysqlSpec['follow']>,
): string {
  switch (state) {
    case 'secret':
      return `The Secret ${credentialsSecret} needs the keys username and password${caSecret ? `, and ${caSecret} the key ca.crt` : ''}: create what is missing`;
    case 'source':
    case 'receiver':
      return `${host}:${port} ${CONNECTION_ADVICE[error] ?? 'cannot be reached or sends no binary log: check it, the account, and spec.follow.host and port'} (error ${error}). Replication resumes by itself`;
    case 'identity':
      return `${host} has this Mysql's own server_id or group name, so transactions would be skipped: correct spec.follow.host, or change the server_id there`;
    case 'timeline':
      return `${host} has begun a new timeline, after a restore or a loss of data, and reuses the GTIDs of transactions that it lacks: ${SAVE_AND_SEED}`;
    case 'ahead':
      return `${host} lacks transactions that were replicated from it: correct spec.follow.host. If it has lost them, ${SAVE_AND_SEED}`;
    case 'purged':
      return `${host} has purged binary logs that were not replicated yet (error 1236): keep them longer there, then ${SEED_AGAIN}`;
    case 'applier':
      return `Replication stops at error ${error}: ${gtid || 'a transaction'} ${APPLIER_ADVICE[error] ?? `cannot be applied, and the primary's log says why. It is retried and never skipped: remove the cause, or ${SEED_AGAIN}`}`;
    case 'channel':
    case 'starting':
    case 'running':
      return `Replication from ${host} cannot be started (error ${error}): the primary's log says why`;
  }
}
