/**
 * The settings on which it depends what a statement does, although the binary log does not carry them with it. Whoever applies the log must have the
 * same ones. scripts/job/job.sh has the names too; a test compares the two.
 */
import { hash } from 'node:crypto';
import { canClone } from '../dialect.ts';
import type { MemberSession } from '../sql/member.ts';
import { readZone, sampleZone, type Zone } from './system-zone.ts';

interface Variable {
  /** It must be set when the server starts. */
  readonly isStatic?: true;
  /** It names a table, which SET GLOBAL wants to exist. The log may have yet to create it. */
  readonly isTable?: true;
}

export const REPLAY_VARIABLES: ReadonlyMap<string, Variable> = new Map<string, Variable>([
  ['automatic_sp_privileges', {}],
  ['block_encryption_mode', {}],
  ['default_storage_engine', {}],
  ['default_week_format', {}],
  ['div_precision_increment', {}],
  ['innodb_default_row_format', {}],
  ['innodb_ft_enable_stopword', {}],
  ['innodb_ft_max_token_size', { isStatic: true }],
  ['innodb_ft_min_token_size', { isStatic: true }],
  ['innodb_ft_server_stopword_table', { isTable: true }],
  ['innodb_ft_user_stopword_table', { isTable: true }],
  ['ngram_token_size', { isStatic: true }],
  ['partial_revokes', { isStatic: true }],
]);

export interface ReplaySettings {
  /** As `settingsDigest` gives it. */
  readonly digest: string;
  /** Global values. NULL is empty. */
  readonly variables: Readonly<Record<string, string>>;
  readonly systemZone: Zone;
}

async function variablesOf({ server }: MemberSession): Promise<ReplaySettings['variables']> {
  const columns = [...REPLAY_VARIABLES.keys()].map((name) => `@@global.${name} AS ${name}`);
  const [row = {}] = await server.rows(`SELECT ${columns.join(', ')} LIMIT 1`);
  return Object.fromEntries(Object.entries(row).map(([name, value]) => [name, String(value ?? '')]));
}

const digestOf = (variables: ReplaySettings['variables'], sample: Zone): string =>
  hash('sha256', JSON.stringify([variables, sample]), 'hex').slice(0, 16);

/** Equal for servers with the same settings. Undefined: it is too old for backups. */
export async function settingsDigest(session: MemberSession): Promise<string | undefined> {
  if (!canClone(session.version)) return undefined;
  return digestOf(...(await Promise.all([variablesOf(session), sampleZone(session)])));
}

export async function readReplaySettings(session: MemberSession): Promise<ReplaySettings> {
  const variables = await variablesOf(session);
  return {
    digest: digestOf(variables, await sampleZone(session)),
    variables,
    systemZone: await readZone(session),
  };
}
