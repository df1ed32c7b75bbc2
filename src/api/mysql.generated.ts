// Generated from crds/mysql.yaml by `npm run generate`: do not edit.

/**
 * What the cluster should be.
 */
export interface MysqlSpec {
/**
 * Number of members, 0 to 9 (the most that Group Replication allows). 3 survives the loss of one member, 5 of two. An even number survives no more than the odd one below it. 0 hibernates: no pods, all data kept.
 */
size: number
/**
 * Image with mysqld, mysql and bash, for example mysql:9.7. A change rolls the members one at a time, the primary last, after a switchover.
 */
image: string
/**
 * The volume of each member.
 */
storage?: {
/**
 * Size of each member's volume. May grow when the StorageClass allows expansion, and be put back when that was refused; never shrinks.
 */
size?: (number | string)
/**
 * StorageClass of the volumes; the cluster's default when absent. Cannot be changed later.
 */
storageClassName?: string
/**
 * What happens to volumes and passwords when this Mysql is deleted. Retain keeps them: a Mysql created again under the same name starts with the old data. Delete removes them.
 */
whenDeleted?: ("Retain" | "Delete")
}
/**
 * CPU and memory of each member's container. MySQL's buffers are sized from the memory limit.
 */
resources?: {
/**
 * Amounts by resource name (cpu, memory).
 */
requests?: {
[k: string]: number | string
}
/**
 * Amounts by resource name (cpu, memory).
 */
limits?: {
[k: string]: number | string
}
}
/**
 * mysqld variables, for example max_connections: "500". A change restarts the members one at a time. Variables that the operator needs for itself are refused by name in the condition Ready. Those that are fixed when the data is made, such as lower_case_table_names, cannot be changed later.
 */
config?: {
[k: string]: string
}
/**
 * Name of a Secret of yours with the key root-password; it is used for root instead of a generated one. The other accounts stay in the operator's own Secret.
 */
credentialsSecret?: string
/**
 * Name of a Secret of yours with tls.crt, tls.key and ca.crt, as cert-manager writes it. The members show this certificate. Without it, the operator makes one. Clients find the CA under ca.crt in the Secret NAME-certificate, whoever made the certificate.
 */
tlsSecret?: string
/**
 * While true nothing is changed by the operator; status goes on telling what is there.
 */
paused?: boolean
/**
 * Ordinal of the member that should be the primary. A change is a planned switchover.
 */
primary?: number
/**
 * Databases that are made when they are missing. Taking one out of the list changes nothing in the server.
 * 
 * @maxItems 500
 */
databases?: {
/**
 * Its name.
 */
name: string
/**
 * For new tables, for example utf8mb4. Default: that of the server.
 */
characterSet?: string
/**
 * For new tables, for example utf8mb4_0900_ai_ci. Default: that of the character set.
 */
collation?: string
/**
 * absent drops the database and everything in it. While a user in spec.users still names it, it stays.
 */
ensure?: ("present" | "absent")
}[]
/**
 * Accounts for applications. Each gets a Secret NAME-USER with all that it needs to connect. Taking one out of the list changes nothing in the server.
 * 
 * @maxItems 500
 */
users?: {
/**
 * Its name. In the name of its Secret, "_" becomes "-".
 */
name: string
/**
 * Databases in which it may do everything. The first database of a user is the one that its Secret names.
 * 
 * @maxItems 50
 * 
 * Items: Name of a database.
 */
owner?: string[]
/**
 * Databases in which it may read and change rows, but not tables.
 * 
 * @maxItems 50
 * 
 * Items: Name of a database.
 */
readWrite?: string[]
/**
 * Databases in which it may only read.
 * 
 * @maxItems 50
 * 
 * Items: Name of a database.
 */
readOnly?: string[]
/**
 * Further privileges, in MySQL's own words.
 * 
 * @maxItems 10
 */
grants?: {
/**
 * For example PROCESS or SELECT.
 * 
 * @minItems 1
 * @maxItems 20
 */
privileges: string[]
/**
 * *.*, a database as in app.*, or a table as in app.orders.
 */
level: string
}[]
/**
 * absent drops the user. Its Secret goes with the Mysql.
 */
ensure?: ("present" | "absent")
}[]
/**
 * Backups to an S3 bucket. The CronJobs NAME-backup and NAME-verify make and test them; `kubectl create job shop-backup-now --from=cronjob/shop-backup` makes one now. The backups outlive the Mysql.
 */
backup?: {
/**
 * The bucket and how to reach it.
 */
store: {
/**
 * Name of the bucket. It must exist.
 */
bucket: string
/**
 * Folder in the bucket; backups lie under prefix/namespace/name.
 */
prefix?: string
/**
 * Address of the S3 server, for example https://s3.example.com. Absent: AWS.
 */
endpoint?: string
/**
 * Region that requests are signed for (default: us-east-1).
 */
region?: string
/**
 * Secret with the keys AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, for temporary ones, AWS_SESSION_TOKEN. Absent: the identity of podTemplate.serviceAccountName (IRSA).
 */
credentialsSecret?: string
/**
 * Secret with the key ca.crt when the server has a certificate of your own CA.
 */
caSecret?: string
}
/**
 * Whether the binary log goes to the bucket, too, about every minute while clients write. Then a restore reaches any moment, and not only that of a backup. Default: true.
 */
continuous?: boolean
/**
 * When to make a backup, as in a CronJob, in UTC: "0 3 * * *" is each night at three. Absent: only the first one, and on demand.
 */
schedule?: string
/**
 * How far back one can go, for example 30d, 4w or 6m. Older backups are deleted after a new one has succeeded, but never the last good one. Absent: all are kept.
 */
retentionPolicy?: string
/**
 * When to restore the newest backup on a scratch volume, start a server on it, and throw both away.
 */
verify?: string
/**
 * The scratch volume of each run. Default: size and class of the members.
 */
storage?: {
/**
 * Must hold all data.
 */
size?: (number | string)
/**
 * StorageClass of the volume.
 */
storageClassName?: string
}
/**
 * Secret whose key `key` encrypts new backups (AES-256-GCM). All of its keys decrypt: keep old ones under other names. Without them nobody can read the backups, you neither.
 */
encryptionSecret?: string
}
/**
 * Where the first data comes from. It is read only while this Mysql has no data yet, and never replaces any.
 */
restore?: {
/**
 * The bucket. Default: that of spec.backup.
 */
store?: {
/**
 * Name of the bucket. It must exist.
 */
bucket: string
/**
 * Folder in the bucket; backups lie under prefix/namespace/name.
 */
prefix?: string
/**
 * Address of the S3 server, for example https://s3.example.com. Absent: AWS.
 */
endpoint?: string
/**
 * Region that requests are signed for (default: us-east-1).
 */
region?: string
/**
 * Secret with the keys AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and, for temporary ones, AWS_SESSION_TOKEN. Absent: the identity of podTemplate.serviceAccountName (IRSA).
 */
credentialsSecret?: string
/**
 * Secret with the key ca.crt when the server has a certificate of your own CA.
 */
caSecret?: string
}
/**
 * Whose backups: name of the Mysql that made them (default: this one's name).
 */
name?: string
/**
 * Its namespace (default: this one's).
 */
namespace?: string
/**
 * Name of a backup, to be taken as it is, without the log after it. Default: everything that the bucket has comes back.
 */
backup?: string
/**
 * Bring back what had been committed at this moment, to the microsecond, and nothing later.
 */
targetTime?: string
/**
 * Bring back what had been committed before this transaction, and not the transaction itself.
 */
beforeGtid?: string
/**
 * Secret whose keys decrypt the backups and the log, whatever they are called. It encrypts nothing. Default: that of spec.backup.
 */
encryptionSecret?: string
/**
 * In place of a store: a running MySQL of the same series, wherever it is. It is cloned as it is at one moment: stop the writes before.
 */
server?: {
/**
 * Its name or address.
 */
host: string
/**
 * Its port.
 */
port?: number
/**
 * Secret with the keys username and password of an account with the privilege BACKUP_ADMIN.
 */
credentialsSecret: string
}
}
/**
 * What else the pods carry. A change rolls the members.
 */
podTemplate?: {
/**
 * Further labels; the operator's own win.
 */
labels?: {
[k: string]: string
}
/**
 * Further annotations.
 */
annotations?: {
[k: string]: string
}
/**
 * Node labels that a member's node must have.
 */
nodeSelector?: {
[k: string]: string
}
/**
 * As in a pod; by default members avoid each other's nodes where possible.
 */
affinity?: {
[k: string]: unknown
}
/**
 * As in a pod.
 */
tolerations?: {
[k: string]: unknown
}[]
/**
 * As in a pod.
 */
topologySpreadConstraints?: {
[k: string]: unknown
}[]
/**
 * As in a pod.
 */
priorityClassName?: string
/**
 * Secrets with registry credentials.
 */
imagePullSecrets?: {
/**
 * Name of the Secret.
 */
name?: string
}[]
/**
 * As in a pod; the pods need no permissions.
 */
serviceAccountName?: string
}
}

/**
 * What the cluster is. Written by the operator only.
 */
export interface MysqlStatus {
/**
 * Names of the ONLINE members, sorted.
 */
nodes?: string[]
/**
 * Name of the member that accepts writes; absent when there is none.
 */
primary?: string
/**
 * One entry per member, by ordinal.
 */
members?: {
/**
 * Pod name.
 */
name: string
/**
 * PRIMARY or SECONDARY in the group's majority view.
 */
role?: string
/**
 * MEMBER_STATE of Group Replication, or Missing, NotReady, Unanswering where the server says nothing.
 */
state: string
/**
 * Version of the server.
 */
version?: string
/**
 * What keeps this member from serving.
 */
message?: string
}[]
/**
 * Number of pods (scale subresource).
 */
replicas?: number
/**
 * Label selector of the pods (scale subresource).
 */
selector?: string
/**
 * The generation of spec that this status speaks of.
 */
observedGeneration?: number
/**
 * Which member was chosen to start the group. Written by compare-and-swap before it is acted on.
 */
bootstrap?: {
/**
 * Pod name.
 */
member: string
/**
 * gtid_executed of that member when it was chosen.
 */
executed: string
/**
 * When it was chosen.
 */
at: string
/**
 * The history that begins with this group. Absent when the last one goes on, and once the group runs.
 */
history?: string
}
/**
 * Members that were ONLINE together last, and the uids of their PersistentVolumeClaims. Half of them hold every acknowledged write.
 */
volumes?: {
[k: string]: string
}
/**
 * The certificate that the members show.
 */
tls?: {
/**
 * When it expires.
 */
notAfter?: string
/**
 * What is wrong with it or with spec.tlsSecret, and what to do.
 */
warning?: string
}
/**
 * What is known of the backups. The bucket has their list.
 */
backup?: {
/**
 * The oldest moment that one can go back to.
 */
firstRecoverabilityPoint?: string
/**
 * The binary log in the bucket has no gap since then, so that every later moment can be reached.
 */
continuousSince?: string
/**
 * The last commit whose binary log was in the bucket when this was written. It is written every ten minutes at most.
 */
lastRecoverabilityPoint?: string
/**
 * The newest good backup.
 */
lastSuccessfulBackup?: {
/**
 * Its name in the bucket.
 */
name: string
/**
 * It holds nothing later than this.
 */
time: string
/**
 * Size in the bucket.
 */
bytes: number
/**
 * How long it took.
 */
seconds: number
/**
 * A digest of the store and the key that spec.backup named for it.
 */
place?: string
/**
 * What did not work beside it, such as the deletion of old backups.
 */
warning?: string
}
/**
 * The last run that failed.
 */
lastFailedBackup?: {
/**
 * When it ended.
 */
time: string
/**
 * One word for why.
 */
reason: string
/**
 * The same for a person.
 */
message: string
/**
 * A digest of the store and the key that spec.backup named for it.
 */
place?: string
}
/**
 * The last backup that was restored on trial, with success.
 */
lastVerified?: {
/**
 * Its name in the bucket.
 */
name: string
/**
 * When that was.
 */
time: string
}
/**
 * The last trial that failed.
 */
lastFailedVerification?: {
/**
 * When it ended.
 */
time: string
/**
 * One word for why.
 */
reason: string
/**
 * The same for a person.
 */
message: string
/**
 * A digest of the store and the key that spec.backup named for it.
 */
place?: string
}
/**
 * Runs that ended later are not in this status yet.
 */
seenUntil?: string
/**
 * By then the next backup must have succeeded.
 */
due?: string
/**
 * When it was first noticed that the bucket lacks a part of the binary log.
 */
behindSince?: string
}
/**
 * For whoever speaks the Service Binding convention.
 */
binding?: {
/**
 * The Secret of the first user in spec.users.
 */
name: string
}
/**
 * Ready, Available (accepts writes), Progressing, Degraded, Protected (backups are current). The reason of Ready is the cluster's state.
 */
conditions?: {
/**
 * Ready, Available, Progressing, Degraded or Protected.
 */
type: string
/**
 * Whether it holds.
 */
status: ("True" | "False" | "Unknown")
/**
 * One word for why.
 */
reason: string
/**
 * The same for a person.
 */
message: string
/**
 * The generation it speaks of.
 */
observedGeneration?: number
/**
 * When status changed last.
 */
lastTransitionTime: string
}[]
}
