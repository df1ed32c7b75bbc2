/** spec.follow as one line, for the members' ConfigMap and for the seed Job (scripts/job/source.sh). */
const MODES = ['seed', 'follow', 'promote', 'force'] as const;

export interface FollowSettings {
  /** `force` promotes without the source: the user has accepted the loss. */
  readonly mode: (typeof MODES)[number];
  readonly host: string;
  readonly port: number;
  /** Whether the source's certificate must come from the mounted CA. The connection is always encrypted. */
  readonly verifies: boolean;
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
