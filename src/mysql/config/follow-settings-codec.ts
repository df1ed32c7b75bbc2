/**
 * Encodes spec.follow as one line of text for the members' ConfigMap and the seed Job, and parses that line.
 */

const MODES = ['seed', 'follow', 'promote', 'force'] as const;

/**
 * The ConfigMap key that holds the number of a follower's pods. If the group has that many members, the agent
 * knows that no other member can join.
 */
export const REPLICAS_KEY = 'follow-replicas';

export interface FollowSettings {
  /**
   * What the follower should do: take its initial copy (`seed`), replicate (`follow`), or become writable
   * (`promote`). `force` promotes without catching up, because the user has declared the source lost.
   */
  readonly mode: (typeof MODES)[number];
  readonly host: string;
  readonly port: number;
  /**
   * True if the source's certificate must be signed by the mounted CA. The connection is always encrypted.
   */
  readonly verifies: boolean;
  /**
   * Requests a comparison with the source before the promotion. It is set in `promote` mode, unless the user
   * has turned the comparison off.
   */
  readonly proof?: SourceComparisonRequest;
  /**
   * The value of spec.follow.writersStoppedSeconds: how long a source that cannot be made read-only must be
   * without writes before the promotion.
   */
  readonly writersStoppedSeconds?: number;
}

export const formatFollowSettings = ({ mode, host, port, verifies }: FollowSettings): string =>
  `${mode} ${host} ${port} ${verifies ? 'verify' : 'encrypt'}`;

/**
 * Parses the output of `formatFollowSettings`. Returns undefined for an empty line, and throws SyntaxError
 * for a malformed one.
 */
export function parseFollowSettings(line: string): FollowSettings | undefined {
  if (line === '') return undefined;
  const [, word, host, port, tls] = /^(\S+) (\S+) (\d+) (verify|encrypt)\b/.exec(line) ?? [];
  const mode = MODES.find((one) => one === word);
  if (!mode || !host) throw new SyntaxError(`the key follow of the ConfigMap does not parse: ${line}`);
  return { mode, host, port: Number(port), verifies: tls === 'verify' };
}

export interface SourceComparisonRequest {
  /** The id of the set of differences that the user has accepted, or an empty string. */
  readonly accepted: string;
  /** The names of the users that spec.users declares. */
  readonly declaredUsers: readonly string[];
}

/**
 * The JSON value of the ConfigMap key `promotion`.
 *
 * Legacy (pods of 3b61ee4): Agents of that release cannot compare a follower with its upstream, so a
 * promotion that needs a comparison is requested only in the ConfigMap key `promotion`, which they ignore.
 */
export type PromotionRequest = Pick<FollowSettings, 'proof' | 'writersStoppedSeconds'>;

/**
 * Combines the ConfigMap keys `follow` and `promotion` into the agent's settings. Returns undefined if
 * `follow` is empty.
 */
export function parseFollowKeys(follow: string, promotion: string): FollowSettings | undefined {
  const settings = parseFollowSettings(follow);
  if (!settings || !promotion) return settings;
  const { proof, writersStoppedSeconds } = JSON.parse(promotion) as PromotionRequest;
  return {
    ...settings,
    ...(proof && settings.mode === 'follow' && { mode: 'promote', proof }),
    ...(writersStoppedSeconds && { writersStoppedSeconds }),
  };
}
