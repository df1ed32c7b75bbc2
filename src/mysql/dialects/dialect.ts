/** Defines the SQL statements and capabilities that differ between MySQL versions. */

/**
 * The SQL text and the capabilities of one range of MySQL versions. Each range has its own file in this
 * folder. scripts/lib/versions.sh is the counterpart for the scripts in a member's pod.
 */
export interface Dialect {
  /** A human-readable name of the MySQL versions that use this dialect. */
  readonly versions: string;
  /**
   * Returns the statement that sets the account for distributed recovery. Both arguments are SQL string
   * literals.
   */
  readonly recoveryAccount: (user: string, password: string) => string;
  /** A query for the group as this member sees it, with one row (id, host, state, role) for each member. */
  readonly peers: string;
  /**
   * An SQL expression for this member's role: PRIMARY, SECONDARY or NULL. It belongs in an aggregate query on
   * replication_group_members.
   */
  readonly ownRole: string;
  /**
   * A query that returns 1 if the group has reached no consensus for three flow control periods. Undefined if
   * the version does not report that.
   */
  readonly halted: string | undefined;
  /** True if group_replication_consistency can make a read wait for the group's majority. */
  readonly hasConsistentReads: boolean;
  /** True if performance_schema counts the errors of each session. */
  readonly countsErrors: boolean;
  /** A query for the id of the member's current group view, in the column `view`. */
  readonly view: string;
  /**
   * A query for one row about the last clone into this member. Undefined if the version cannot clone.
   * - state: the state of the whole clone
   * - pid: the id of the connection that runs the clone, or 0 if there is none
   * - dropping: the state of the stage that drops the member's own data
   * - bare: 1 if the server has no GTIDs
   * - ended, now: the end time of the clone and the current time, in seconds since the epoch
   * - message: the error of a failed clone
   */
  readonly clone: string | undefined;
  /**
   * The statement that clears the server's GTIDs and binary logs. It is needed only for a clone, so it is
   * undefined if the version cannot clone.
   */
  readonly forgetTransactions: string | undefined;
  /**
   * A query for one row about failed starts of Group Replication. It returns no row if none has failed.
   * - message: the error of the last failed start
   * - times: the number of failures since the member was last ONLINE, or before 8.0.22 since mysqld started
   * - ago: the seconds since the last start, whether it failed or not
   */
  readonly refusal: string;
  /**
   * Returns a query for the first replication error that was logged at or after `since` (seconds since the
   * epoch), which explains a failed start. Undefined if the version lacks performance_schema.error_log.
   */
  readonly startError: ((since: number) => string) | undefined;
  /**
   * A query for the names of the variables set by SET PERSIST. Undefined if the version lacks SET PERSIST.
   */
  readonly persisted: string | undefined;
  /**
   * An SQL condition that is true if the server has recently logged that its disk is full. Undefined if the
   * version lacks performance_schema.error_log.
   */
  readonly waitsForRoom: string | undefined;
  /** An SQL condition that is true if the user has configured the retention of binary logs. */
  readonly hasOwnRetention: string;
  /**
   * True if all table definitions can be read in one snapshot, so that they can be compared between members.
   */
  readonly hasDataDictionary: boolean;
  /**
   * The statement that shows generated invisible primary keys to a session. Undefined if the version has
   * none.
   */
  readonly showGeneratedKeys: string | undefined;
  /** True if performance_schema counts a failed login as a connection of the user that the client named. */
  readonly countsRefusedLogins: boolean;
  /**
   * Returns the statement that makes a member the primary. `uuid` is its server_uuid as an SQL literal.
   * Undefined if the version has no such statement.
   */
  readonly setPrimary: ((uuid: string) => string) | undefined;
  /**
   * A query for one row: `users` is the JSON record that `setUsers` last stored, and `tenants` is 1 if the
   * server has ever had tenants. Undefined if the version has no account attributes, which spec.users needs.
   */
  readonly users: string | undefined;
  /** True if mysqld has the option --validate-config. */
  readonly validatesOptions: boolean;
  /**
   * True if the version has member actions, which can keep a primary read-only across elections
   * (../group/keep-primary-read-only.ts).
   */
  readonly hasMemberActions: boolean;
  /**
   * True if a follower's replication channel may use parallel workers. Before the fix of MySQL bug 35206392,
   * those workers can deadlock with a joining member.
   */
  readonly followsInParallel: boolean;
  /** True if the version has LOCK INSTANCE FOR BACKUP, which blocks DDL in other sessions. */
  readonly hasBackupLock: boolean;
  /**
   * True if the event scheduler, which stops on a read-only server, restarts by itself once the server is
   * writable. Otherwise it must be started with SET.
   */
  readonly resumesScheduler: boolean;
  /**
   * Returns the statements that make a running server load the TLS certificate in `folder`. Undefined if the
   * version cannot reload TLS, and so uses its self-generated certificate.
   */
  readonly showPair: ((folder: string) => string) | undefined;
  /**
   * The port for group communication: the SQL port with the MYSQL communication stack, otherwise XCom's own.
   */
  readonly groupPort: number;
}
