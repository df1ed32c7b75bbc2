/** spec.follow as one line, for the members' ConfigMap and for the seed Job. */
const MODES = ['seed', 'follow', 'promote', 'force'] as const;

/** The key of the ConfigMap with the number of a follower's pods. While all are in the group, none can join. */
export const REPLICAS_KEY = 'follow-replicas';

export interface FollowSettings {
  /** `force` promotes without the source: the user has accepted the loss. */
  readonly mode: (typeof MODES)[number];
  readonly host: string;
  readonly port: number;
  /** Whether the source's certificate must come from the mounted CA. The connection is always encrypted. */
  readonly verifies: boolean;
  /** With `promote`, unless the user wants nothing compared. */
  readonly proof?: ProofRequest;
  /** spec.follow.writersStoppedSeconds */
  readonly writersStoppedSeconds?: number;
}

export const formatFollowSettings = ({ mode, host, port, verifies }: FollowSettings): string =>
  `${mode} ${host} ${port} ${verifies ? 'verify' : 'encrypt'}`;

/** Undefined for an empty line. Throws SyntaxError for one that the operator would not write. */
export function parseFollowSettings(line: string): FollowSettings | undefined {
  if (line === '') return undefined;
  const [, word, host, port, tls] = /^(\S+) (\S+) (\d+) (verify|encrypt)\b/.exec(line) ?? [];
  const mode = MODES.find((one) => one === word);
  if (!mode || !host) throw new SyntaxError(`the key follow of the ConfigMap does not parse: ${line}`);
  return { mode, host, port: Number(port), verifies: tls === 'verify' };
}

export interface ProofRequest {
  /** The id of the differences that the user has accepted, or empty. */
  readonly accepted: string;
  /** The names in spec.users. */
  readonly declaredUsers: readonly string[];
}

/**
 * The key `promotion` of the ConfigMap, as JSON. A promotion that waits for proof is asked for only here, so that an agent of an earlier release,
 * which cannot compare, goes on following.
 */
export type PromotionRequest = Pick<FollowSettings, 'proof' | 'writersStoppedSeconds'>;

/** What the agent is to do, by the keys `follow` and `promotion`. */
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
