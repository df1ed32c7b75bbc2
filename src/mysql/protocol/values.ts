/**
 * What the member agent knows and SQL does not tell. Agents of earlier releases go on writing these texts and earlier operators read them, so a
 * format never changes: a new one needs a new name.
 */

import { endedBlockers, lag } from './applier.ts';
import { BLOCKERS } from './blocker.ts';
import { type Codec, oneOf, plainText, wholeNumber, wordList } from './codec.ts';
import { comparison } from './comparison.ts';
import { configReport } from './config.ts';
import { crashes } from './crashes.ts';
import { follow } from './follow.ts';
import { recoveredTables } from './full-text.ts';
import { uses } from './idle.ts';
import { idleHolder } from './idle-holder.ts';
import { initSqlProgress } from './init-sql.ts';
import { rootLogin } from './root.ts';
import { held, volumeUsage } from './storage.ts';
import { datedDefinitions, ddlCount, incompatible, rejected } from './tables.ts';
import { agentSigns, comparisonReport } from './unlogged.ts';

const CODECS = {
  config: configReport,
  init_sql: initSqlProgress,
  /** Checksums of the settings that the operator judges. Only a change means something. */
  settings: plainText,
  follow,
  comparison,
  /** The follower's channel has several workers, or is about to. They could deadlock with a member that joins. */
  holds_joins: oneOf('yes'),
  /** `ok`, or why the member cannot move the role labels. */
  routing: plainText,
  /** Only of an ONLINE secondary. */
  lag,
  ended_blockers: endedBlockers,
  /** The key `sleep` of the ConfigMap, by which `idle` is judged. */
  sleep: plainText,
  idle: oneOf('yes'),
  used_by: uses,
  archive: oneOf('late'),
  storage: volumeUsage,
  binlog_held: held,
  blocker: oneOf('none', ...BLOCKERS),
  idle_holder: idleHolder,
  /** The user's limit, while the agent may raise the variable beyond it. */
  max_connections: wholeNumber,
  /** Somebody has lifted spec.readOnly by hand. */
  unfenced: oneOf('yes'),
  table_digest: datedDefinitions,
  incompatible_tables: incompatible,
  /** The sum of the DDL counters for which `incompatible_tables` of a standalone member holds. */
  ddl_count: ddlCount,
  rejected,
  /** The limit in bytes at which a transaction has failed with error 3231. */
  rejected_write_set: wholeNumber,
  crashes,
  recovered_full_text: recoveredTables,
  awaits_restart: wordList,
  /** See group/probe.ts. */
  probes: wordList,
  root: rootLogin,
  /** An agent that publishes this can also compare the members. */
  unlogged: agentSigns,
  member_comparison: comparisonReport,
  /** For a person: the sessions that it has ended for its handover. */
  ended_sessions: plainText,
} as const;

export type ValueName = keyof typeof CODECS;
export type Values = {
  readonly [Name in ValueName]: (typeof CODECS)[Name] extends Codec<infer Value> ? Value : never;
};
/** By name, as the server shows them. */
export type Texts = Readonly<Record<string, string>>;

const codecs: { readonly [Name in ValueName]: Codec<Values[Name]> } = CODECS;

/** The empty text withdraws a value. */
export const writeValue = <Name extends ValueName>(name: Name, value: Values[Name] | undefined): string =>
  value === undefined ? '' : codecs[name].write(value);

/** Undefined: it is not published, withdrawn or unreadable. */
export function readValue<Name extends ValueName>(
  texts: Texts | undefined,
  name: Name,
): Values[Name] | undefined {
  const text = texts?.[name];
  return text ? codecs[name].read(text) : undefined;
}

/** Names that this release does not know are those of a later one, and are no fault. */
export const unreadableIn = (texts: Texts | undefined): ValueName[] =>
  (Object.keys(CODECS) as ValueName[]).filter(
    (name) => texts?.[name] && readValue(texts, name) === undefined,
  );
