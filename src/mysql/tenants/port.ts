/** The `Tenants` port: the databases and accounts of MysqlDatabases on the servers. Its adapter for real ones is client.ts. */
import type { DatabaseReason } from '../../api/reasons.ts';
import type { Access, Member, WantedUser } from '../members.ts';

/** One MysqlDatabase. */
export interface TenantRequest {
  /** Its uid. */
  readonly id: string;
  readonly generation: number;
  readonly namespace: string;
  readonly database: string;
  readonly absent: boolean;
  /** The id of the database that is to be dropped, from a refusal. */
  readonly confirmDrop?: string | undefined;
  /** An earlier `ensure: absent` of this object was answered, perhaps on another Mysql. */
  readonly wasAbsent?: boolean | undefined;
  /** The users that are absent only because the database is. They keep their access if its drop needs an id. */
  readonly keptUsers?: readonly string[];
  /** The drop has been refused for good. The request remains only for `keptUsers`. */
  readonly isRefused?: boolean;
  readonly users: readonly WantedUser[];
  /** Users whose password cannot be read now. Their accounts stay as they are. */
  readonly untouched: readonly string[];
}

/** All of a Mysql's tenants. An account that no request names is locked. */
export interface WantedTenants {
  /** Its uid. */
  readonly mysql: string;
  /** Oldest first: that one gets a free name. */
  readonly requests: readonly TenantRequest[];
  /** The names in the Mysql's own spec. */
  readonly reserved: Readonly<Record<'database' | 'user', readonly string[]>>;
  readonly handOver: readonly { readonly database: string; readonly namespace: string }[];
  /** For each namespace. */
  readonly maxDatabases: number | undefined;
  /** The connections that the users of each namespace share. */
  readonly maxConnections?: number | undefined;
}

export interface TenantProblem {
  readonly reason: DatabaseReason;
  readonly message: string;
  /** With `DropRefused`, the value of `confirmDrop` that would drop the database. */
  readonly dropId?: string;
}

export interface TenantOutcome {
  /** Those whose login has worked, and whose account has not changed since. */
  readonly users: readonly string[];
  readonly trouble?: TenantProblem | undefined;
  /** Sentences for the status, about what does not keep it from being Ready. */
  readonly notes?: readonly string[];
  /** Of its tables and indexes, by InnoDB's statistics. Absent: not measured. */
  readonly bytes?: number;
}

export interface TenantsResult {
  /** By id. A request with work that was not begun has none. */
  readonly outcomes: ReadonlyMap<string, TenantOutcome>;
  readonly hasWritten: boolean;
  readonly isComplete: boolean;
  /** Users that are to be locked, and are not yet. */
  readonly unwanted: readonly string[];
  /** gtid_executed afterwards. */
  readonly executed: string;
}

/** `ifRoom`: the volume is almost full. */
export type MayWrite = boolean | 'ifRoom';

/** Further sessions to end, while the primary is in trouble. */
export interface Relief {
  readonly unwanted?: readonly string[];
  /** Those beyond their account's limit, which the server checks only at a login. */
  readonly surplus?: boolean;
}

/** Both throw Retryable or Permanent. */
export interface Tenants {
  /** Compares, and with `mayWrite` works on the differences for a few seconds. */
  apply(
    primary: Member,
    access: Access,
    wanted: WantedTenants,
    mayWrite: MayWrite,
    signal: AbortSignal,
  ): Promise<TenantsResult>;
  /** Ends the sessions that have outlived their rights. False: the member has not executed `after` yet. */
  endSessions(
    member: Member,
    access: Access,
    after: string,
    signal: AbortSignal,
    relief?: Relief,
  ): Promise<boolean>;
}
