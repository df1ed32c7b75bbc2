/** Limits the relay log of a follower's channel and of a catch-up. */

/**
 * The amount by which the relay log may exceed a tenth of the volume, which is two files of
 * max_relay_log_size.
 */
const SLACK_BYTES = 32 << 20;

/** Returns the size at which a relay log on this volume counts as full. */
export const maxRelayLogBytes = (volumeBytes: number): number => volumeBytes / 10 + SLACK_BYTES;
