/** Decides when a follower's relay log is full, and when it may be discarded. */
import { contains, sameGtids, subtract } from '../../../mysql/gtid.ts';
import { maxRelayLogBytes } from '../relay-log-limit.ts';
import type { Address, ChannelStatus, FollowerStatus, SourceStatus } from './io-interface.ts';

/**
 * The two numbers of ER_SLAVE_RELAY_LOG_READ_FAILURE: the one sent to clients and the one in the error log.
 */
const UNREADABLE: ReadonlySet<number> = new Set([1594, 13121]);

export const hasUnapplied = ({ channel, executed }: FollowerStatus): boolean =>
  channel !== undefined && !contains(executed, channel.received);

/**
 * True if the relay log exceeds its share of the volume and has unapplied transactions. This happens after a
 * long initial copy or behind a failing transaction, when the source's log arrives faster than it is applied.
 */
export const isRelayLogFull = (member: FollowerStatus, volumeBytes: number): boolean =>
  volumeBytes > 0 &&
  (member.channel?.relayLogBytes ?? 0) > maxRelayLogBytes(volumeBytes) &&
  hasUnapplied(member);

export const isSetUpFor = ({ address, isFiltered }: ChannelStatus, wanted: Address): boolean =>
  isFiltered &&
  address.host === wanted.host &&
  address.port === wanted.port &&
  address.verifies === wanted.verifies;

const isStoppedAtTransaction = ({ applierError: error }: ChannelStatus): boolean =>
  error !== undefined && error.gtid !== '' && !UNREADABLE.has(error.number);

/**
 * Returns true if the channel should be recreated with an empty relay log. The relay log is kept if a failed
 * transaction can be retried from it, or if it holds unapplied transactions that the source has purged.
 */
export function needsNewChannel(
  { channel, executed }: FollowerStatus,
  source: SourceStatus,
  wanted: Address,
): boolean {
  if (!channel) return true;
  if (isSetUpFor(channel, wanted) && (channel.isApplying || isStoppedAtTransaction(channel))) return false;
  const unapplied = subtract(channel.received, executed);
  return sameGtids(subtract(unapplied, source.purged), unapplied);
}
