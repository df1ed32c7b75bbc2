/** What the preflight has read of both servers. The checks are pure functions of it. */

import type { Difference } from '../../../mysql/protocol/difference.ts';
import type { Provider } from '../../../mysql/source/providers.ts';
import type { GlobalVariables } from '../../../mysql/source/settings.ts';
import type { TableName } from '../../../mysql/sql/catalog.ts';
import type { Grants } from './grants.ts';

export type Reading<Value> = { readonly value: Value } | { readonly failure: string };

export const valueIn = <Value>(reading: Reading<Value>): Value | undefined =>
  'value' in reading ? reading.value : undefined;

/** As SHOW GLOBAL VARIABLES has them. One that the server lacks is absent. */
export type Variables = ReadonlyMap<string, string>;

/** What a clock in the zone SYSTEM shows, by seconds since 1970, in ascending order. */
export type Clocks = ReadonlyMap<number, string>;

export interface SourceFacts {
  /** Digits and dots. */
  readonly version: string;
  readonly variables: Variables;
  /** The account of spec.follow, as in a GRANT statement. */
  readonly grantee: string;
  readonly grants: Grants;
  readonly provider: Reading<Provider | undefined>;
  /** Those that the account can see, without the excluded ones. */
  readonly schemas: Reading<readonly string[]>;
  readonly isReplica: Reading<boolean>;
  readonly filtersLog: Reading<boolean>;
  /** `binlog retention hours` of Amazon RDS. Undefined where it is NULL, and on other servers. */
  readonly rdsRetentionHours: Reading<number | undefined>;
  /** Bytes of rows, by the server's estimate. */
  readonly dataBytes: Reading<number>;
  readonly clocks: Reading<Clocks>;
  readonly otherEngines: Reading<readonly TableName[]>;
  readonly keyless: Reading<readonly TableName[]>;
  readonly staleViews: Reading<readonly TableName[]>;
  readonly heartbeats: Reading<readonly TableName[]>;
  readonly providerTables: Reading<readonly TableName[]>;
  /** Of those that are copied, the ones with a password of mysql_native_password. */
  readonly nativeAccounts: Reading<readonly string[]>;
  /** How its accounts would differ from even an exact copy. */
  readonly shutOut: Reading<readonly Difference[]>;
  readonly settings: Reading<GlobalVariables>;
  readonly providerAccounts: Reading<readonly string[]>;
  /** The user's accounts, and objects in `mysql` and `sys`, that only a clone would carry. */
  readonly leftOut: Reading<readonly string[]>;
  readonly hasClonePlugin: Reading<boolean>;
}

/** A member of this Mysql, as it will be. */
export interface OwnServer {
  /** Digits and dots. */
  readonly version: string;
  readonly variables: Variables;
  readonly clocks: Clocks;
  /** Without those that spec.config sets: only a member knows what they come to. */
  readonly settings: GlobalVariables;
  readonly hasNativePassword: boolean;
}

export interface Facts {
  readonly source: SourceFacts;
  readonly own: OwnServer;
  readonly user: string;
  readonly passwordBytes: number;
  /** Seconds since 1970. */
  readonly now: number;
}
