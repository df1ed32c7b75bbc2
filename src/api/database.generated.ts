// Generated from crds/mysqldatabase.yaml by `npm run generate`: do not edit.

/**
 * Desired state of the database.
 */
export interface MysqlDatabaseSpec {
  /**
   * The Mysql that holds the database. A change locks the users on the former Mysql, and moves no data.
   */
  mysql: {
    /**
     * Name of the Mysql.
     */
    name: string;
    /**
     * Namespace of the Mysql. Defaults to that of this MysqlDatabase.
     */
    namespace?: string;
  };
  /**
   * Name in MySQL. Default: NAMESPACE_NAME, with "_" for each "-" and ".".
   */
  name?: string;
  /**
   * The value absent drops the database with everything in it, and the users in spec.users.
   *
   * @default "present"
   */
  ensure?: "present" | "absent";
  /**
   * With `ensure: absent`, the id of the database to drop. The first drop needs no id. A later drop is refused without it, and status.dropId then gives the id.
   */
  confirmDrop?: string;
  /**
   * The accounts of the database. Each gets a connection Secret NAME-USER. Removing an entry locks the account.
   *
   * @minItems 1
   * @maxItems 20
   */
  users: {
    /**
     * User name, unique on the Mysql. In the name of its Secret, "_" becomes "-".
     */
    name: string;
    /**
     * The user's privileges on the database. owner has all of them, readWrite may read and modify rows, and readOnly may read.
     *
     * @default "owner"
     */
    access?: "owner" | "readWrite" | "readOnly";
    /**
     * A Secret of this namespace with the password. Default: a generated one.
     */
    passwordSecret?: {
      /**
       * Name of the Secret.
       */
      name: string;
      /**
       * The key that holds the password. Default: password.
       */
      key?: string;
    };
    /**
     * Raise it to rotate a generated password. Default: 1.
     */
    passwordVersion?: number;
    /**
     * The maximum number of connections of this user to one member. Default: no limit. If the Mysql limits the namespace's connections, a new user gets up to 10, and an existing user keeps its share.
     */
    maxConnections?: number;
    /**
     * absent drops the account.
     *
     * @default "present"
     */
    ensure?: "present" | "absent";
  }[];
}

/**
 * Observed state of the database. Written by the operator only. Fields marked Internal are its bookkeeping, which your scripts and tools should not read.
 */
export interface MysqlDatabaseStatus {
  /**
   * The generation that this status refers to.
   */
  observedGeneration?: number;
  /**
   * Name of the database in MySQL.
   */
  database?: string;
  /**
   * Internal. The default of spec.name, which may be added to the spec or removed from it.
   */
  defaultName?: string;
  /**
   * Service Binding reference.
   */
  binding?: {
    /**
     * The Secret of the first user.
     */
    name: string;
  };
  /**
   * Internal. The outcome of `ensure: absent`. Each generation drops at most once.
   */
  drop?: "Dropped" | "DropRefused";
  /**
   * After a refused drop, the value of spec.confirmDrop that drops the present database.
   */
  dropId?: string;
  /**
   * Internal. An earlier generation had `ensure: absent`, so a drop needs spec.confirmDrop.
   */
  wasAbsent?: boolean;
  /**
   * Internal. Present while a drop has no outcome. The value is its spec.confirmDrop, or empty.
   */
  waitingDrop?: string;
  /**
   * Internal. The number of drops that were withdrawn while they waited. Each one changes the id for spec.confirmDrop.
   */
  withdrawnDrops?: number;
  /**
   * Estimated size of the database's InnoDB tables and indexes, such as 120Mi. It is updated when it changes by over 10% and 1Mi.
   */
  size?: string;
  /**
   * Internal. A keyed digest of the connection Secrets as they were last written.
   */
  secretsDigest?: string;
  /**
   * Internal. Versions of the Secrets that were last acted on, by kind and name; empty for a missing one. The resync compares them.
   */
  observedVersions?: {
    [k: string]: string;
  };
  /**
   * The only condition is Ready.
   */
  conditions?: {
    /**
     * The type of the condition, which is always Ready.
     */
    type: string;
    /**
     * The status of the condition.
     */
    status: "True" | "False" | "Unknown";
    /**
     * Machine-readable reason.
     */
    reason: string;
    /**
     * Human-readable message.
     */
    message: string;
    /**
     * The generation that the condition refers to.
     */
    observedGeneration?: number;
    /**
     * When status changed last.
     */
    lastTransitionTime: string;
  }[];
}
