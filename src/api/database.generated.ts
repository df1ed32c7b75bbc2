// Generated from crds/mysqldatabase.yaml by `npm run generate`: do not edit.

/**
 * Desired state of the database.
 */
export interface MysqlDatabaseSpec {
/**
 * The Mysql. A change locks the users on the former one, and moves no data.
 */
mysql: {
/**
 * Its name.
 */
name: string
/**
 * Default: this object's.
 */
namespace?: string
}
/**
 * Name in MySQL. Default: NAMESPACE_NAME, with "_" for each "-" and ".".
 */
name?: string
/**
 * absent drops the database with everything in it, and these users.
 */
ensure?: ("present" | "absent")
/**
 * With `ensure: absent`, the id of the database to drop. A first drop needs none. Any other is refused, and status.dropId gives the id.
 */
confirmDrop?: string
/**
 * Each gets a connection Secret NAME-USER. Removing an entry locks the account.
 * 
 * @minItems 1
 * @maxItems 20
 */
users: {
/**
 * User name, unique on the Mysql. In the name of its Secret, "_" becomes "-".
 */
name: string
/**
 * All privileges on the database; reading and modifying rows; or reading.
 */
access?: ("owner" | "readWrite" | "readOnly")
/**
 * A Secret of this namespace with the password. Default: a generated one.
 */
passwordSecret?: {
/**
 * Its name.
 */
name: string
/**
 * Default: password.
 */
key?: string
}
/**
 * Raise it to rotate a generated password. Default: 1.
 */
passwordVersion?: number
/**
 * The most connections to one member. Default: no limit. Where the Mysql limits the namespace, a new user gets up to 10, and an existing one keeps its share.
 */
maxConnections?: number
/**
 * absent drops the account.
 */
ensure?: ("present" | "absent")
}[]
}

/**
 * Observed state of the database. Written by the operator only. Fields marked Internal are its bookkeeping, which your scripts and tools should not read.
 */
export interface MysqlDatabaseStatus {
/**
 * The generation that this status refers to.
 */
observedGeneration?: number
/**
 * Its name in MySQL.
 */
database?: string
/**
 * Service Binding reference.
 */
binding?: {
/**
 * The Secret of the first user.
 */
name: string
}
/**
 * Internal. How `ensure: absent` has ended. Each generation drops at most once.
 */
drop?: ("Dropped" | "DropRefused")
/**
 * After a refused drop, the value of spec.confirmDrop that drops the present database.
 */
dropId?: string
/**
 * Internal. An earlier generation had `ensure: absent`, so a drop needs spec.confirmDrop.
 */
wasAbsent?: boolean
/**
 * Estimated size of its InnoDB tables and indexes, such as 120Mi. It follows changes of over 10% and 1Mi.
 */
size?: string
/**
 * Internal. A keyed digest of the connection Secrets as they were last written.
 */
secretsDigest?: string
/**
 * Internal. Versions of the Secrets that were last acted on, by kind and name; empty for a missing one. The resync compares them.
 */
observedVersions?: {
[k: string]: string
}
/**
 * Ready.
 */
conditions?: {
/**
 * Ready.
 */
type: string
/**
 * Whether it holds.
 */
status: ("True" | "False" | "Unknown")
/**
 * Machine-readable reason.
 */
reason: string
/**
 * Human-readable message.
 */
message: string
/**
 * The generation that the condition refers to.
 */
observedGeneration?: number
/**
 * When status changed last.
 */
lastTransitionTime: string
}[]
}
