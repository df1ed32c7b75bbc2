/** When a follower's relay log is full, and when it may be deleted. */
import { contains, sameGtids, subtract } from '../../../mysql/gtid.ts';
import type { Address, ChannelStatus, Member, Source } from './port.ts';

/** Bytes beyond a tenth of the volume: two files of max_relay_log_size. */
const SLACK_BYTES = 32 << 20;

/** ER_SLAVE_RELAY_LOG_READ_FAILURE, as clients and as the error log number it. */
const UNREADABLE: ReadonlySet<number> = new Set([1594, 13121]);

export const hasUnapplied = ({ channel, executed }: Member): boolean =>
  channel !== undefined && !contains(executed, channel.received);

/** After a long copy, or behind a transaction that fails, the source's log arrives faster than it is applied. */
export const isRelayLogFull = (member: Member, volumeBytes: number): boolean =>
  volumeBytes > 0 &&
  (member.channel?.relayLogBytes ?? 0) > volumeBytes / 10 + SLACK_BYTES &&
  hasUnapplied(member);

export const isSetUpFor = ({ address, isFiltered }: ChannelStatus, wanted: Address): boolean =>
  isFiltered &&
  address.host === wanted.host &&
  address.port === wanted.port &&
  address.verifies === wanted.verifies;

const isStoppedAtTransaction = ({ applierError: error }: ChannelStatus): boolean =>
  error !== undefined && error.gtid !== '' && !UNREADABLE.has(error.number);

/**
 * Whether to begin with a new channel and an empty relay log. A transaction that has failed is tried again from the relay log, and a relay log with
 * the only copy of a transaction is applied first.
 */
export function needsNewChannel({ channel, executed }: Member, source: Source, wanted: Address): boolean {
  if (!channel) return true;
  if (isSetUpFor(channel, wanted) && (channel.isApplying || isStoppedAtTransaction(channel))) return false;
  const unapplied = subtract(channel.received, executed);
  return sameGtids(subtract(unapplied, source.purged), unapplied);
}
