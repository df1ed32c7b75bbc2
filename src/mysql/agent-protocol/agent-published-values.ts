/**
 * Lists the values that the agent publishes, which hold what the reconciler cannot query from MySQL itself.
 * Agents and reconcilers of different releases run together, so a format must never change: give a new format
 * a new name.
 */

import { type Codec, oneOf, plainText, wholeNumber, wordList } from './agent-value-codecs.ts';
import { hashingInTables, installed } from './component-codecs.ts';
import { configReport } from './config-result-codec.ts';
import { crashes } from './crash-history-codec.ts';
import { diskHealth, syncTimes } from './disk-codecs.ts';
import { followerChannelStatusCodec } from './follower-channel-status-codec.ts';
import { foreignKeys } from './foreign-keys-codec.ts';
import { notIdleReasonsCodec } from './idle-detection-codecs.ts';
import { idleLockHolderCodec } from './idle-lock-holder-codec.ts';
import { incompleteFullTextTables } from './incomplete-full-text-indexes-codec.ts';
import { initSqlProgress } from './init-sql-progress-codec.ts';
import { passwordWait } from './password-wait-codec.ts';
import { comparison } from './promotion-comparison-codec.ts';
import { endedBlockers, lag } from './replica-lag-codecs.ts';
import { rootLogin } from './root-login-result-codec.ts';
import { rowComparisonReport } from './row-comparison-codecs.ts';
import { datedDefinitions, ddlCount, incompatible, rejected } from './table-check-codecs.ts';
import { agentEvidence, comparisonReport } from './unlogged-writes-codecs.ts';
import { binlogHoldReasonCodec, volumeUsage } from './volume-settings-and-usage-codecs.ts';
import { BLOCKERS } from './write-blocker-reasons.ts';

const CODECS = {
  config: configReport,
  init_sql: initSqlProgress,
  /** Checksums of the server settings that the reconciler checks. They only serve to detect a change. */
  settings: plainText,
  follow: followerChannelStatusCodec,
  comparison,
  /**
   * Set while members must not join, because the follower's channel has parallel workers or is about to.
   * Those workers could deadlock with a joining member.
   */
  holds_joins: oneOf('yes'),
  /** `ok`, or the reason why the agent cannot update the pods' role labels. */
  routing: plainText,
  /** The replica lag. Only an ONLINE secondary publishes it. */
  lag,
  /** The percentage of its buffer pool that the server has loaded, until that is over or takes too long. */
  warming: wholeNumber,
  ended_blockers: endedBlockers,
  /**
   * Echoes the idle timeout and ignored users (the ConfigMap key `sleep`) from which the agent has computed
   * `idle`, so that the reconciler can tell whether that result is for the current settings.
   */
  sleep: plainText,
  idle: oneOf('yes'),
  used_by: notIdleReasonsCodec,
  archive: oneOf('late'),
  storage: volumeUsage,
  binlog_held: binlogHoldReasonCodec,
  blocker: oneOf('none', ...BLOCKERS),
  disk: diskHealth,
  /** A number that rises with each test write, while another member's agent asks for those. */
  test_writes: wholeNumber,
  sync_times: syncTimes,
  /** The server_uuid of each member from which no packet comes back, separated by spaces. */
  cut_off_from: plainText,
  idle_holder: idleLockHolderCodec,
  /**
   * The value of max_connections that the user has configured. It is published while the agent may
   * temporarily raise the server's variable, which then no longer shows that value.
   */
  max_connections: wholeNumber,
  /** Set if the server was made writable by hand despite spec.readOnly. */
  unfenced: oneOf('yes'),
  table_digest: datedDefinitions,
  incompatible_tables: incompatible,
  /**
   * The sum of the server's DDL counters when a standalone member computed `incompatible_tables`. That list
   * is current for as long as the sum is unchanged.
   */
  ddl_count: ddlCount,
  rejected,
  /** The size limit in bytes that a transaction's write set has exceeded (error 3231). */
  rejected_write_set: wholeNumber,
  installed,
  hashing_in_tables: hashingInTables,
  foreign_keys: foreignKeys,
  crashes,
  recovered_full_text: incompleteFullTextTables,
  awaits_restart: wordList,
  /**
   * The results of the agent's attempts to reach other members' administrative ports
   * (../group/admin-port-probe-sql.ts).
   */
  probes: wordList,
  root: rootLogin,
  password_wait: passwordWait,
  /**
   * The agent's observations that suggest writes that bypassed the binary log. The presence of this value
   * also shows that the agent supports comparing the members' data by checksum.
   */
  unlogged: agentEvidence,
  member_comparison: comparisonReport,
  /** The findings of the standing comparison. Only the primary of a group publishes them. */
  row_comparison: rowComparisonReport,
  /**
   * A human-readable list of the sessions that the agent has ended in order to hand over the primary role.
   */
  ended_sessions: plainText,
} as const;

export type ValueName = keyof typeof CODECS;
export type Values = {
  readonly [Name in ValueName]: (typeof CODECS)[Name] extends Codec<infer Value> ? Value : never;
};
/** The agent's published values by name, as the unparsed texts that were read from the server. */
export type Texts = Readonly<Record<string, string>>;

const codecs: { readonly [Name in ValueName]: Codec<Values[Name]> } = CODECS;

/** Encodes a value for publishing. Undefined becomes the empty string, which withdraws the value. */
export const writeValue = <Name extends ValueName>(name: Name, value: Values[Name] | undefined): string =>
  value === undefined ? '' : codecs[name].write(value);

/** Parses one published value. Returns undefined if it is missing, withdrawn or malformed. */
export function readValue<Name extends ValueName>(
  texts: Texts | undefined,
  name: Name,
): Values[Name] | undefined {
  const text = texts?.[name];
  return text ? codecs[name].read(text) : undefined;
}

/**
 * Returns the names of the published values that are malformed. Unknown names are ignored, because they come
 * from the agent of a later release.
 */
export const unreadableIn = (texts: Texts | undefined): ValueName[] =>
  (Object.keys(CODECS) as ValueName[]).filter(
    (name) => texts?.[name] && readValue(texts, name) === undefined,
  );
