/**
 * The facts that the preflight reads from the source and from the follower's own server. The checks are pure
 * functions of these facts.
 */

import type { Difference } from '../../../mysql/agent-protocol/follower-difference-type.ts';
import type { Provider } from '../../../mysql/source/cloud-provider-accounts-and-schemas.ts';
import type { GlobalVariables } from '../../../mysql/source/compare-settings.ts';
import type { TableName } from '../../../mysql/sql/catalog.ts';
import type { Grants } from './parse-show-grants.ts';

export type ValueOrFailure<Value> = { readonly value: Value } | { readonly failure: string };

export const valueIn = <Value>(reading: ValueOrFailure<Value>): Value | undefined =>
  'value' in reading ? reading.value : undefined;

/** A server's variables as SHOW GLOBAL VARIABLES prints them. A variable that the server lacks is absent. */
export type Variables = ReadonlyMap<string, string>;

/**
 * Samples of a server's SYSTEM time zone: the local time for each Unix time in seconds, in ascending order.
 */
export type TimeZoneSamples = ReadonlyMap<number, string>;

export interface SourceFacts {
  /** The source's MySQL version without a suffix, such as 8.4.6. */
  readonly version: string;
  readonly variables: Variables;
  /** The account that spec.follow logs in with, quoted as in a GRANT statement. */
  readonly grantee: string;
  readonly grants: Grants;
  readonly provider: ValueOrFailure<Provider | undefined>;
  /** The schemas that the account can see, without those excluded from the copy. */
  readonly schemas: ValueOrFailure<readonly string[]>;
  readonly isReplica: ValueOrFailure<boolean>;
  readonly filtersLog: ValueOrFailure<boolean>;
  /** Amazon RDS's setting `binlog retention hours`. Undefined if it is NULL or the source is not on RDS. */
  readonly rdsRetentionHours: ValueOrFailure<number | undefined>;
  /** The size of the row data, as the server estimates it. */
  readonly dataBytes: ValueOrFailure<number>;
  readonly clocks: ValueOrFailure<TimeZoneSamples>;
  readonly otherEngines: ValueOrFailure<readonly TableName[]>;
  readonly keyless: ValueOrFailure<readonly TableName[]>;
  /** The columns, indexes and checks that use MD5() or SHA1(). */
  readonly hashingUses: ValueOrFailure<readonly string[]>;
  readonly staleViews: ValueOrFailure<readonly TableName[]>;
  readonly heartbeats: ValueOrFailure<readonly TableName[]>;
  readonly providerTables: ValueOrFailure<readonly TableName[]>;
  /** The accounts to be copied that have a mysql_native_password password. */
  readonly nativeAccounts: ValueOrFailure<readonly string[]>;
  /**
   * The accounts whose logins would work differently on the follower even if copied exactly, such as those
   * with a host name.
   */
  readonly shutOut: ValueOrFailure<readonly Difference[]>;
  readonly settings: ValueOrFailure<GlobalVariables>;
  readonly providerAccounts: ValueOrFailure<readonly string[]>;
  /** The user's accounts, and objects in `mysql` and `sys`, that a clone includes but a copy by SQL omits. */
  readonly leftOut: ValueOrFailure<readonly string[]>;
  readonly hasClonePlugin: ValueOrFailure<boolean>;
}

/** The version and settings that the members of this Mysql will have. */
export interface OwnServer {
  /** The members' MySQL version without a suffix, such as 8.4.6. */
  readonly version: string;
  readonly variables: Variables;
  readonly clocks: TimeZoneSamples;
  /**
   * The global variables that the members will have. Those that spec.config sets are left out, because their
   * effective values can be read only from a running member, and none exists yet.
   */
  readonly settings: GlobalVariables;
  readonly hasNativePassword: boolean;
}

export interface PreflightFacts {
  readonly source: SourceFacts;
  readonly own: OwnServer;
  readonly user: string;
  readonly passwordBytes: number;
  /** The current time in seconds since 1970. */
  readonly now: number;
}
