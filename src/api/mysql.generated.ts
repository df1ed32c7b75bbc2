// Generated from crds/mysql.yaml by `npm run generate`: do not edit.

/**
 * Desired state of the cluster.
 */
export interface MysqlSpec {
/**
 * Number of members, 0 to 9 (the most that Group Replication allows). 3 survives the loss of one member, 5 of two. An even number survives no more than the odd one below it. 0 hibernates: no pods, all data kept.
 */
size: number
/**
 * Image with mysqld, mysql, bash and coreutils, for example mysql:9.7. A change starts a rolling update, with the primary last.
 */
image: string
/**
 * The volume of each member.
 */
storage?: {
/**
 * Size of each member's volume. It can grow if the StorageClass allows expansion. It can be lowered only to revert a rejected expansion.
 */
size?: (number | string)
/**
 * Lets the volumes grow by half whenever one is 80% full, up to this size. The StorageClass must allow expansion. When absent, they do not grow by themselves.
 */
maxSize?: (number | string)
/**
 * Share of each volume for binary logs; the oldest beyond it are purged. When absent it is 25, unless you set a retention such as binlog_expire_logs_seconds.
 */
binlogPercent?: number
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
 * CPU and memory of each member, shared by its server and its agent. MySQL's buffers are sized from the memory limit.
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
 * mysqld options as in my.cnf, for example max_connections: 500. Values are strings, numbers or booleans; write true for an option without a value. Dynamic variables change without a restart, others by a rolling update. Reserved and unknown variables are named in the Ready condition.
 */
config?: {
/**
 * Fixed at initialization.
 */
innodb_data_file_path?: (number | string)
/**
 * Fixed at initialization.
 */
innodb_page_size?: (number | string)
/**
 * Fixed at initialization.
 */
innodb_undo_tablespaces?: (number | string)
/**
 * Fixed at initialization.
 */
lower_case_table_names?: (number | string)
[k: string]: unknown
}
/**
 * Name of a Secret of yours with the key root-password; it is used for root instead of a generated one. The other accounts stay in the operator's own Secret.
 */
credentialsSecret?: string
/**
 * Secret with tls.crt, tls.key and ca.crt, as cert-manager writes it. The members present this certificate. By default the operator issues one. In both cases the CA is under ca.crt in the Secret NAME-certificate.
 */
tlsSecret?: string
/**
 * Further names in the certificate that the operator issues. A change restarts no member.
 */
certificate?: {
/**
 * For example db.example.com or *.example.com.
 * 
 * @maxItems 100
 */
dnsNames?: string[]
/**
 * IPv4 or IPv6 addresses.
 * 
 * @maxItems 100
 */
ipAddresses?: string[]
}
/**
 * Exposes the Services beyond the Kubernetes cluster.
 */
services?: {
/**
 * The Service NAME.
 */
primary?: {
/**
 * As in a Service. Default: ClusterIP.
 */
type?: ("ClusterIP" | "NodePort" | "LoadBalancer")
/**
 * Additional labels.
 */
labels?: {
[k: string]: string
}
/**
 * Additional annotations.
 */
annotations?: {
[k: string]: string
}
/**
 * The only clients that the load balancer admits, as CIDR ranges.
 * 
 * @maxItems 1000
 */
loadBalancerSourceRanges?: string[]
/**
 * As in a Service.
 */
loadBalancerClass?: string
/**
 * As in a Service.
 */
externalTrafficPolicy?: ("Cluster" | "Local")
/**
 * As in a Service's port.
 */
nodePort?: number
}
/**
 * The Service NAME-read.
 */
read?: {
/**
 * As in a Service. Default: ClusterIP.
 */
type?: ("ClusterIP" | "NodePort" | "LoadBalancer")
/**
 * Additional labels.
 */
labels?: {
[k: string]: string
}
/**
 * Additional annotations.
 */
annotations?: {
[k: string]: string
}
/**
 * The only clients that the load balancer admits, as CIDR ranges.
 * 
 * @maxItems 1000
 */
loadBalancerSourceRanges?: string[]
/**
 * As in a Service.
 */
loadBalancerClass?: string
/**
 * As in a Service.
 */
externalTrafficPolicy?: ("Cluster" | "Local")
/**
 * As in a Service's port.
 */
nodePort?: number
}
}
/**
 * Labels and annotations for all objects of this Mysql and its volume claims. Pods take theirs from podTemplate, so a change restarts no member.
 */
commonMetadata?: {
/**
 * Additional labels.
 */
labels?: {
[k: string]: string
}
/**
 * Additional annotations.
 */
annotations?: {
[k: string]: string
}
}
/**
 * The member agent, a container beside each server. A change starts a rolling update.
 */
agent?: {
/**
 * Of the agent's container, in addition to spec.resources. By default it takes 64Mi and a tenth of the CPU, at most 200m, out of spec.resources.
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
}
/**
 * Adds mysqld_exporter to each member, on the port metrics (9104), with an account of its own. `metrics: {}` is enough. A change starts a rolling update.
 */
metrics?: {
/**
 * mysqld_exporter 0.15 or later. Default: the installer's choice.
 */
image?: string
/**
 * Further arguments, for example --collect.perf_schema.eventsstatements.
 * 
 * @maxItems 100
 */
args?: string[]
/**
 * Of the exporter's container. By default it may use 64Mi.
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
}
/**
 * Adds a connection pooler behind the Service NAME-pooler, where many clients share a few connections to the primary. `pooler: {}` is enough. A change restarts no member.
 */
pooler?: {
/**
 * Unused: the pooler runs in the operator's image.
 */
image?: string
/**
 * Number of pods. Default: 2.
 */
replicas?: number
/**
 * Connections to the primary, divided among the pods. At most 80% of its max_connections. Default: 40%.
 */
maxServerConnections?: number
/**
 * Of each pod. By default it requests 100m and 96Mi, and may use 512Mi. A memory limit below 128Mi is raised to that.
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
 * The Service NAME-pooler.
 */
service?: {
/**
 * As in a Service. Default: ClusterIP.
 */
type?: ("ClusterIP" | "NodePort" | "LoadBalancer")
/**
 * Additional labels.
 */
labels?: {
[k: string]: string
}
/**
 * Additional annotations.
 */
annotations?: {
[k: string]: string
}
/**
 * The only clients that the load balancer admits, as CIDR ranges.
 * 
 * @maxItems 1000
 */
loadBalancerSourceRanges?: string[]
/**
 * As in a Service.
 */
loadBalancerClass?: string
/**
 * As in a Service.
 */
externalTrafficPolicy?: ("Cluster" | "Local")
/**
 * As in a Service's port.
 */
nodePort?: number
}
/**
 * Metadata and scheduling of its pods.
 */
podTemplate?: {
/**
 * Merged over spec.podTemplate.labels.
 */
labels?: {
[k: string]: string
}
/**
 * Additional annotations.
 */
annotations?: {
[k: string]: string
}
/**
 * As in a pod. Default: the members'.
 */
nodeSelector?: {
[k: string]: string
}
/**
 * As in a pod. Default: the members' node affinity.
 */
affinity?: {
[k: string]: unknown
}
/**
 * As in a pod. Default: the members'.
 * 
 * @maxItems 1000
 */
tolerations?: {
[k: string]: unknown
}[]
/**
 * As in a pod. Default: over nodes where possible.
 * 
 * @maxItems 1000
 */
topologySpreadConstraints?: {
[k: string]: unknown
}[]
/**
 * As in a pod. Default: the members'.
 */
priorityClassName?: string
/**
 * As in a pod. Default: the members'.
 */
securityContext?: {
[k: string]: unknown
}
/**
 * How long a pod that is replaced waits for its clients to disconnect. Default: 300.
 */
terminationGracePeriodSeconds?: number
}
}
/**
 * Stops the members while no client uses them. The next connection starts them, and is held meanwhile. Adding or removing it starts a rolling update.
 */
sleep?: {
/**
 * How long no client must have been connected to any member.
 */
afterIdle: string
/**
 * Names of users whose connections do not keep it awake, such as that of a monitoring agent. The operator's own never do.
 * 
 * @maxItems 100
 */
ignoreUsers?: string[]
}
/**
 * Pauses reconciliation. The status is still updated.
 */
paused?: boolean
/**
 * Ordinal of the member that should be the primary. A change is a planned switchover.
 */
primary?: number
/**
 * How far secondaries may fall behind. A change restarts nothing.
 */
replication?: {
/**
 * A secondary that is further behind leaves the read Service while another secondary serves, and the Mysql is Degraded. 0: no bound. Default: 60.
 */
maxLagSeconds?: number
/**
 * How long sessions on a secondary or a follower may hold up a replicated transaction with their locks. Then they are ended. On a newly elected primary they are ended at once. Default: 30.
 */
applierGracePeriodSeconds?: number
}
/**
 * The age up to which a transaction, statement or table lock delays a planned change of the primary, while all others go on writing. Then its session is ended. DDL that has begun by then is waited for. A terminating pod waits 30 s at most. Default: 30.
 */
transactionGracePeriodSeconds?: number
/**
 * Databases to create. Removing an entry does not drop the database.
 * 
 * @maxItems 500
 */
databases?: {
/**
 * Database name.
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
/**
 * With `ensure: absent`, the id of the database to drop. A first drop needs none. Any other is refused, and the Degraded condition gives the id.
 */
confirmDrop?: string
}[]
/**
 * Application accounts. Each gets a connection Secret NAME-USER. Removing an entry does not drop the account.
 * 
 * @maxItems 500
 */
users?: {
/**
 * User name. In the name of its Secret, "_" becomes "-".
 */
name: string
/**
 * Databases on which the user has all privileges. The user's first database goes into its Secret.
 * 
 * @maxItems 50
 * 
 * Items: Name of a database.
 */
owner?: string[]
/**
 * Databases in which the user may read and modify rows, without DDL.
 * 
 * @maxItems 50
 * 
 * Items: Name of a database.
 */
readWrite?: string[]
/**
 * Databases that the user may read.
 * 
 * @maxItems 50
 * 
 * Items: Name of a database.
 */
readOnly?: string[]
/**
 * A Secret with the password. Default: a generated one.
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
 * The most connections that it may have to one member, those of the pooler included. Further ones get error 1226.
 */
maxConnections?: number
/**
 * Additional MySQL privileges.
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
 * absent drops the user. Its Secret remains until the Mysql is deleted.
 */
ensure?: ("present" | "absent")
}[]
/**
 * Which namespaces may have MysqlDatabases here, besides its own. Withdrawing consent locks their users, and drops nothing.
 */
sharing?: {
/**
 * By name.
 * 
 * @maxItems 1000
 */
namespaces?: string[]
/**
 * Further ones, by their labels. An empty selector admits all.
 */
namespaceSelector?: {
/**
 * As in a label selector.
 */
matchLabels?: {
[k: string]: string
}
/**
 * As in a label selector.
 * 
 * @maxItems 50
 */
matchExpressions?: {
/**
 * The label.
 */
key: string
/**
 * How it is compared.
 */
operator: ("In" | "NotIn" | "Exists" | "DoesNotExist")
/**
 * For In and NotIn.
 * 
 * @minItems 1
 * @maxItems 200
 */
values?: string[]
}[]
}
/**
 * Limits for the MysqlDatabases of each namespace.
 */
perNamespace?: {
/**
 * Those of deleted objects count until they are dropped. Existing ones stay.
 */
maxDatabases?: number
/**
 * The sum of its users' maxConnections. Lowering it lowers their limits, and locks no account.
 */
maxConnections?: number
}
/**
 * Gives databases to namespaces, which may then use and drop them. Removing an entry does not take one back.
 * 
 * @maxItems 500
 */
handOver?: {
/**
 * Database name.
 */
database: string
/**
 * Its new owner.
 */
namespace: string
}[]
}
/**
 * Creates NetworkPolicies for its pods, which then take connections only from these peers, the operator and each other. A change restarts no member.
 */
networkPolicy?: {
/**
 * Who may connect to the members and the pooler, as in `from` of a NetworkPolicy.
 * 
 * @maxItems 100
 */
clients?: {
/**
 * As in a NetworkPolicy.
 */
podSelector?: {
/**
 * As in a label selector.
 */
matchLabels?: {
[k: string]: string
}
/**
 * As in a label selector.
 * 
 * @maxItems 50
 */
matchExpressions?: {
/**
 * The label.
 */
key: string
/**
 * How it is compared.
 */
operator: ("In" | "NotIn" | "Exists" | "DoesNotExist")
/**
 * For In and NotIn.
 * 
 * @minItems 1
 * @maxItems 200
 */
values?: string[]
}[]
}
/**
 * As in a NetworkPolicy.
 */
namespaceSelector?: {
/**
 * As in a label selector.
 */
matchLabels?: {
[k: string]: string
}
/**
 * As in a label selector.
 * 
 * @maxItems 50
 */
matchExpressions?: {
/**
 * The label.
 */
key: string
/**
 * How it is compared.
 */
operator: ("In" | "NotIn" | "Exists" | "DoesNotExist")
/**
 * For In and NotIn.
 * 
 * @minItems 1
 * @maxItems 200
 */
values?: string[]
}[]
}
/**
 * As in a NetworkPolicy.
 */
ipBlock?: {
/**
 * A range of addresses.
 */
cidr: string
/**
 * Ranges within it that are left out.
 * 
 * @maxItems 100
 * 
 * Items: A range of addresses.
 */
except?: string[]
}
}[]
/**
 * Who may scrape the exporter of spec.metrics and the pooler.
 * 
 * @maxItems 100
 */
metrics?: {
/**
 * As in a NetworkPolicy.
 */
podSelector?: {
/**
 * As in a label selector.
 */
matchLabels?: {
[k: string]: string
}
/**
 * As in a label selector.
 * 
 * @maxItems 50
 */
matchExpressions?: {
/**
 * The label.
 */
key: string
/**
 * How it is compared.
 */
operator: ("In" | "NotIn" | "Exists" | "DoesNotExist")
/**
 * For In and NotIn.
 * 
 * @minItems 1
 * @maxItems 200
 */
values?: string[]
}[]
}
/**
 * As in a NetworkPolicy.
 */
namespaceSelector?: {
/**
 * As in a label selector.
 */
matchLabels?: {
[k: string]: string
}
/**
 * As in a label selector.
 * 
 * @maxItems 50
 */
matchExpressions?: {
/**
 * The label.
 */
key: string
/**
 * How it is compared.
 */
operator: ("In" | "NotIn" | "Exists" | "DoesNotExist")
/**
 * For In and NotIn.
 * 
 * @minItems 1
 * @maxItems 200
 */
values?: string[]
}[]
}
/**
 * As in a NetworkPolicy.
 */
ipBlock?: {
/**
 * A range of addresses.
 */
cidr: string
/**
 * Ranges within it that are left out.
 * 
 * @maxItems 100
 * 
 * Items: A range of addresses.
 */
except?: string[]
}
}[]
}
/**
 * SQL files that run once on new data, in the order of their keys, after the databases and users exist. Skipped on existing or restored data. A change of this field starts a rolling update.
 */
initSql?: {
/**
 * Name of a ConfigMap whose keys end in .sql or .sql.gz.
 */
configMap?: string
/**
 * Name of a Secret with such keys. Errors are reported without their text.
 */
secret?: string
}
/**
 * Backups to object storage, taken by the CronJob NAME-backup and verified by NAME-verify. `kubectl create job shop-backup-now --from=cronjob/shop-backup` takes one on demand. Backups outlive the Mysql.
 */
backup?: {
/**
 * The bucket and how to reach it.
 */
store: {
/**
 * The API of the store: s3, or azure for Azure Blob Storage. Absent: s3.
 */
provider?: ("s3" | "azure")
/**
 * Name of the bucket, or of the Azure container. It must exist.
 */
bucket: string
/**
 * Key prefix. Backups are stored under prefix/namespace/name.
 */
prefix?: string
/**
 * Address of the S3 server, for example https://s3.example.com. Absent: AWS. For Azure, that of the storage account.
 */
endpoint?: string
/**
 * S3 only. true puts the bucket in the path of requests, false in the host name (virtual-hosted style). Default: true with an endpoint, otherwise false.
 */
forcePathStyle?: boolean
/**
 * Region that requests are signed for (default: us-east-1).
 */
region?: string
/**
 * Secret with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and optionally AWS_SESSION_TOKEN. Without it, Jobs use the IAM role (IRSA or EKS Pod Identity) of podTemplate.serviceAccountName, and binlog archiving uses that of the service account mysql-operator-archive. Azure requires it, with AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN.
 */
credentialsSecret?: string
/**
 * Secret with the key ca.crt when the server has a certificate of your own CA.
 */
caSecret?: string
}
/**
 * Archives the binary log for point-in-time recovery, with an RPO of about a minute. Default: true.
 */
continuous?: boolean
/**
 * Cron schedule of full backups, in UTC, for example "0 3 * * *". Without it, backups are taken on demand and when recovery needs one.
 */
schedule?: string
/**
 * Bounds restore time: takes a backup when the binary log since the last one is larger than the data, or when both near spec.storage.size.
 */
onLogGrowth?: {
/**
 * Default: true.
 */
enabled?: boolean
/**
 * Least time since the last backup, successful or not. Default: 1h.
 */
minInterval?: string
}
/**
 * Recovery window, for example 30d, 4w or 6m. Older backups are deleted after a successful backup; the last successful one is always kept. By default all are kept.
 */
retentionPolicy?: string
/**
 * Cron schedule of backup verification, which restores the newest backup on a scratch volume and starts a server on it.
 */
verify?: string
/**
 * Verification also takes checksums of the live tables, replays the binary log to their GTID set, and compares. It reads all rows of one member, a secondary if there is one. Default: false.
 */
compareRows?: boolean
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
 * Secret whose entry `key` encrypts new backups (AES-256-GCM). All entries decrypt, so keep old keys under other names. A backup cannot be restored without its key.
 */
encryptionSecret?: string
}
/**
 * Source of the initial data. It applies only while this Mysql has no data, and never overwrites any.
 */
restore?: {
/**
 * The bucket. Default: that of spec.backup.
 */
store?: {
/**
 * The API of the store: s3, or azure for Azure Blob Storage. Absent: s3.
 */
provider?: ("s3" | "azure")
/**
 * Name of the bucket, or of the Azure container. It must exist.
 */
bucket: string
/**
 * Key prefix. Backups are stored under prefix/namespace/name.
 */
prefix?: string
/**
 * Address of the S3 server, for example https://s3.example.com. Absent: AWS. For Azure, that of the storage account.
 */
endpoint?: string
/**
 * S3 only. true puts the bucket in the path of requests, false in the host name (virtual-hosted style). Default: true with an endpoint, otherwise false.
 */
forcePathStyle?: boolean
/**
 * Region that requests are signed for (default: us-east-1).
 */
region?: string
/**
 * Secret with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and optionally AWS_SESSION_TOKEN. Without it, Jobs use the IAM role (IRSA or EKS Pod Identity) of podTemplate.serviceAccountName, and binlog archiving uses that of the service account mysql-operator-archive. Azure requires it, with AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN.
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
 * Backup to restore without binlog replay. By default the latest recoverable state is restored.
 */
backup?: string
/**
 * Point-in-time recovery target. Restores the transactions committed up to this time, to the microsecond.
 */
targetTime?: string
/**
 * Point-in-time recovery target. Restores the transactions committed before this one.
 */
beforeGtid?: string
/**
 * Replay a change whose rows the binary log lacks, such as a converted MEMORY table. Those rows are then missing.
 */
allowMissingRows?: boolean
/**
 * Secret whose entries decrypt the backups and binlog segments. Defaults to that of spec.backup.
 */
encryptionSecret?: string
/**
 * Migrates from a running MySQL server of the same series by cloning it once. Stop writes to it first.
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
 * Copies a live MySQL server into this new Mysql, and replicates from it, read-only, until the promotion. The source needs GTIDs, and MySQL 8.0 or later of this series or the one before.
 */
follow?: {
/**
 * DNS name or IPv4 address of the source.
 */
host: string
/**
 * Its port; 3306 by default.
 */
port?: number
/**
 * Secret with the keys username and password. The account needs SELECT, SHOW VIEW, TRIGGER, EVENT, LOCK TABLES, REPLICATION SLAVE and REPLICATION CLIENT on *.*, and BACKUP_ADMIN for a clone.
 */
credentialsSecret: string
/**
 * Secret with the key ca.crt, by which the source's certificate is verified. Without it, TLS only encrypts.
 */
caSecret?: string
/**
 * Compares this Mysql with the source, waits until the source is read-only, applies its last transactions, and makes this Mysql writable for good. A new Mysql with this field is refused if its bucket holds the later data of one that was promoted.
 */
promote?: boolean
/**
 * For a source that cannot be made read-only, and whose writers you have stopped. The promotion goes on once it has logged no write for so long. A later write there is lost.
 */
writersStoppedSeconds?: number
}
/**
 * Refuses all writes, also root's and across failovers, as before a follower is promoted. Needs MySQL 8.0.26 or later.
 */
readOnly?: boolean
/**
 * Overrides for the pods of backup, verification and restore Jobs. A change restarts a running restore, but no member.
 */
jobPodTemplate?: {
/**
 * Merged over podTemplate.labels. The operator's own take precedence.
 */
labels?: {
[k: string]: string
}
/**
 * Merged over podTemplate.annotations and those that ask for native sidecars.
 */
annotations?: {
[k: string]: string
}
/**
 * Of each container, in place of those derived from spec.resources.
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
}
/**
 * Metadata, scheduling and additions of the pods. A change starts a rolling update.
 */
podTemplate?: {
/**
 * Additional labels. The operator's own take precedence.
 */
labels?: {
[k: string]: string
}
/**
 * Additional annotations.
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
 * 
 * @maxItems 1000
 */
tolerations?: {
[k: string]: unknown
}[]
/**
 * As in a pod.
 * 
 * @maxItems 1000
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
 * 
 * @maxItems 1000
 */
imagePullSecrets?: {
/**
 * Name of the Secret.
 */
name?: string
}[]
/**
 * As in a pod. The pods need no RBAC permissions.
 */
serviceAccountName?: string
/**
 * As in a pod, for members and Jobs. It replaces the default runAsUser, runAsGroup and fsGroup of 999, so `securityContext: {}` leaves these to the platform, as OpenShift requires.
 */
securityContext?: {
[k: string]: unknown
}
/**
 * Sidecars of each member, as in a pod.
 * 
 * @maxItems 50
 */
containers?: {
/**
 * Its name.
 */
name: string
/**
 * Its image.
 */
image: string
[k: string]: unknown
}[]
/**
 * Init containers of each member, as in a pod.
 * 
 * @maxItems 50
 */
initContainers?: {
/**
 * Its name.
 */
name: string
/**
 * Its image.
 */
image: string
[k: string]: unknown
}[]
/**
 * Variables of the members' container mysqld, as in a pod.
 * 
 * @maxItems 200
 */
env?: {
/**
 * Its name.
 */
name: string
/**
 * Its value, unless it has valueFrom.
 */
value?: string
[k: string]: unknown
}[]
/**
 * Further volumes of each member, as in a pod.
 * 
 * @maxItems 100
 */
volumes?: {
/**
 * Its name.
 */
name: string
[k: string]: unknown
}[]
/**
 * Further mounts of the members' container mysqld, as in a pod.
 * 
 * @maxItems 100
 */
volumeMounts?: {
/**
 * Name of the volume.
 */
name: string
/**
 * An absolute path.
 */
mountPath: string
[k: string]: unknown
}[]
}
}

/**
 * Observed state of the cluster. Written by the operator only. Fields marked Internal are its bookkeeping, which your scripts and tools should not read.
 */
export interface MysqlStatus {
/**
 * Names of the members that are known to be ONLINE, sorted.
 */
nodes?: string[]
/**
 * Name of the primary; absent when the operator knows of none.
 */
primary?: string
/**
 * Name of the member that was last seen as the primary. Only set while status.primary is absent.
 */
lastPrimary?: string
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
 * MEMBER_STATE of Group Replication, or Missing, NotReady or Unanswering if the server cannot be queried.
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
/**
 * For how long the oldest transaction that this secondary has not applied has been waiting. Rounded down to 5, 10, 30, 60, 120, 300, 600, 1800 or whole hours. Absent below 5.
 */
lagSeconds?: number
/**
 * It has passed `spec.replication.maxLagSeconds`. It is out of the read Service while another secondary serves.
 */
lagging?: boolean
/**
 * When its agent last ended sessions that blocked replication. An Event names them.
 */
blockersEndedAt?: string
/**
 * Why its agent does not come up. Its server may serve all the same.
 */
agentFailure?: string
/**
 * What it lacks until its pod restarts (MemorySettings, AdminInterface) or its whole group does (PreemptiveGarbageCollection).
 */
awaitsRestart?: string[]
/**
 * Clients that take all connections can keep the operator or other members out. Its pod is from an earlier release, or port 33062 was closed when it joined. Never set before MySQL 8.0.27.
 */
lacksAdminInterface?: boolean
/**
 * Internal. Its server has started and exited, so its log has the cause.
 */
crashed?: boolean
/**
 * Internal. When it stopped answering, if that was during an outage. For 30 s from then, the status does not offer to give it up.
 */
silentSince?: string
}[]
/**
 * The last clone of each member that could not apply a transaction.
 */
rebuilds?: {
/**
 * Pod name.
 */
name: string
/**
 * The GTID and the error number.
 */
cause: string
/**
 * When the clone was decided.
 */
time: string
/**
 * Clones in a row, each within two days of the one before. The pause before the next one grows with it.
 */
count: number
/**
 * Internal. The present annotation `mysql.example.com/rebuild` has asked for it.
 */
requested?: boolean
/**
 * Internal. Its server_uuid.
 */
uuid: string
/**
 * Internal. Its clone before this one, in milliseconds since the epoch.
 */
clonedAt?: number
}[]
/**
 * The annotations that consent to a loss. Each value holds once.
 */
requests?: {
/**
 * Those that the Mysql has now.
 */
present: {
/**
 * Its key.
 */
annotation: string
/**
 * Internal. A digest of its key and value.
 */
id: string
/**
 * Only Open has an effect. Done is about to be removed. Ignored was used before, or came with the object.
 */
state: ("Open" | "Done" | "Ignored")
/**
 * When it was first seen.
 */
since: string
}[]
/**
 * Internal. The ids of the last 100. The volume claims keep a copy.
 */
used: string[]
}
/**
 * In the states Errant and TablesDiffer, the member that the annotation `mysql.example.com/rebuild` would repair. A rebuild erases its data.
 */
rebuildCandidate?: string
/**
 * Number of pods (scale subresource).
 */
replicas?: number
/**
 * Label selector of the pods (scale subresource).
 */
selector?: string
/**
 * The last reconciled generation of the spec; -1 before the first reconcile.
 */
observedGeneration?: number
/**
 * The member chosen to bootstrap the group. Recorded by compare-and-swap before the bootstrap.
 */
bootstrap?: {
/**
 * Internal. Pod name.
 */
member: string
/**
 * Internal. gtid_executed of that member when it was chosen.
 */
executed: string
/**
 * Internal. When it was chosen.
 */
at: string
/**
 * Internal. The timeline that this bootstrap begins. Absent if the previous timeline continues, and once the group runs.
 */
history?: string
/**
 * The member runs without Group Replication, because this Mysql was created with one member and has not grown yet.
 */
standalone?: boolean
/**
 * The last attempt of a standalone member to start its group. Absent once the group runs.
 */
growth?: {
/**
 * Internal. Of the Mysql when the attempt began. Another one ends the wait.
 */
generation: number
/**
 * When the attempt began.
 */
at: string
/**
 * Failed attempts of that generation.
 */
failures: number
/**
 * Why it failed.
 */
message?: string
/**
 * The earliest time of the next attempt.
 */
retryAt?: string
}
/**
 * Internal. This bootstrap is over, so the member in spec.primary may make the next one. Set only with spec.primary.
 */
done?: boolean
}
/**
 * Internal. True during a planned start with existing data, until the group runs or the start has failed.
 */
starting?: boolean
/**
 * Internal. With spec.backup, from the start of a hibernation or sleep until the members serve again.
 */
shutdown?: {
/**
 * When it began.
 */
since: string
/**
 * Of the Mysql at that time.
 */
generation: number
/**
 * The GTID set with which the members stop. Absent if it is not known.
 */
executed?: string
}
/**
 * Internal. Since when a planned change waits for sessions. The message of Ready names them.
 */
awaitingSessionsSince?: string
/**
 * Backup, verification and restore Jobs that cannot run; at most three.
 */
pendingJobs?: {
/**
 * Name of the Job.
 */
name: string
/**
 * What it waits for.
 */
message: string
}[]
/**
 * Internal. When the resync has to trigger the next reconcile.
 */
resync?: {
/**
 * The earliest reconcile that is needed even if no object changes.
 */
next?: {
/**
 * Why the reconcile is needed.
 */
reason: string
/**
 * When it is due. Absent if it is due now.
 */
time?: string
}
/**
 * Properties that the StatefulSet and the pods have at rest. Any other value triggers a reconcile.
 */
expected?: {
[k: string]: string
}
/**
 * For each kind of change to a pod, the time up to which this status covers it. A later change triggers a reconcile.
 */
seenUntil?: {
[k: string]: string
}
}
/**
 * Internal. Versions of the Secrets and other unwatched objects that were last acted on, by kind and name; empty for a missing one. The resync compares them.
 */
observedVersions?: {
[k: string]: string
}
/**
 * Internal. Members that were ONLINE together last, and the uids of their PersistentVolumeClaims. Half of them hold every acknowledged write.
 */
volumes?: {
[k: string]: string
}
/**
 * The result of spec.initSql; Skipped if the data was not new. Until there is one, see the Ready condition.
 */
initSql?: ("Completed" | "Skipped")
/**
 * With spec.sleep.
 */
sleep?: {
/**
 * FallingAsleep, Asleep or Waking. Absent while it is awake.
 */
phase?: string
/**
 * When that phase began.
 */
since?: string
/**
 * Internal. No client has been connected for spec.sleep.afterIdle.
 */
idle?: boolean
/**
 * Internal. The last wake request. It counts like a connection.
 */
wakeRequestedAt?: string
/**
 * Up to ten users that were connected within spec.sleep.afterIdle, or other reasons.
 */
keptAwakeBy?: string[]
}
/**
 * For a Mysql that was created with spec.follow.
 */
follow?: {
/**
 * Starting, Running or Broken. Absent after the promotion.
 */
channel?: string
/**
 * How far it is behind the source, rounded down to 0, 10, 30, 60, 300, 900, 3600, 21600 or 86400.
 */
lagSeconds?: number
/**
 * While the channel does not run: it has all that the source had at this time.
 */
caughtUpAt?: string
/**
 * Up to five accounts that are not as on the source, in existence, password, lock, grants or otherwise.
 */
differingAccounts?: string[]
/**
 * While the channel is Broken. Automatic: it resumes when the source is back. Manual: remove the cause. NewCopy: it cannot resume.
 */
recovery?: string
/**
 * The comparison with the source that a promotion waits for. Afterwards, what was accepted.
 */
comparison?: {
/**
 * Pending, Comparing, Equal, Different (holds the promotion), Accepted, Skipped (by an annotation), or Unsupported (the primary's pod is of an earlier release).
 */
state: string
/**
 * An estimate of the rows that are compared, rounded down to tens.
 */
percent?: number
/**
 * When all rows are compared anew.
 */
validUntil?: string
/**
 * Names all that differs or was not compared, for the annotation accept-differences.
 */
id?: string
/**
 * How many differences there are.
 */
differenceCount?: number
/**
 * The first ten differences.
 */
differences?: {
/**
 * table, account, setting or event.
 */
kind: string
/**
 * Its name on the source.
 */
name: string
/**
 * What differs, or why that is unknown.
 */
detail: string
}[]
/**
 * How many things could not be compared.
 */
notComparedCount?: number
/**
 * The first ten of those. They hold the promotion as differences do.
 */
notCompared?: {
/**
 * table, account, setting or event.
 */
kind: string
/**
 * Its name on the source.
 */
name: string
/**
 * What differs, or why that is unknown.
 */
detail: string
}[]
}
/**
 * When the promotion was first seen.
 */
promotedAt?: string
}
/**
 * Internal. The group name of a Mysql that was created with spec.follow, so that it outlives the Secret.
 */
groupName?: string
/**
 * The agent that running members get in place after an upgrade of the operator.
 */
agent?: {
/**
 * The operator's image.
 */
image: string
/**
 * Internal. A digest of the agent in that image, by which the resync notices an upgrade.
 */
build?: string
/**
 * Internal. When the operator first reconciled this Mysql with that image.
 */
since: string
/**
 * Internal. When that process started. While two versions overlap, the later one wins.
 */
operatorStartedAt: string
}
/**
 * Internal. The primary's settings that matter to spec.pooler. The condition PoolerReady says whether it serves.
 */
pooler?: {
/**
 * max_connections.
 */
maxConnections: number
/**
 * require_secure_transport.
 */
requireSecureTransport: boolean
}
/**
 * Once it has had a MysqlDatabase.
 */
sharing?: {
/**
 * How many it admits.
 */
databases?: number
/**
 * Internal. A digest of these objects. Absent while they are being reconciled.
 */
observed?: string
/**
 * A keyed digest of what they ask for. Absent while the members lack a part of it, such as a lock.
 */
applied?: string
}
/**
 * Internal. For each entry with `ensure: absent`: the id of that request. Empty for one that drops nothing, as it is older than the data or the object.
 */
drops?: {
[k: string]: string
}
/**
 * Internal. True with spec.networkPolicy, and until its policies are deleted.
 */
networkPolicy?: boolean
/**
 * Who moves the role labels, and with them the Services, after a failover. Absent with fewer than two members.
 */
routing?: {
/**
 * Member: the elected primary does, also while Knative is down. Function: a failover may need the function.
 */
mode: string
/**
 * Why the mode is Function.
 */
message?: string
}
/**
 * Usage and expansion of the members' volumes.
 */
storage?: {
/**
 * Capacity of the largest volume, if that exceeds spec.storage.size.
 */
size?: string
/**
 * Last known usage, rounded down to steps of 5%. A decrease shows after five minutes.
 */
members?: {
/**
 * Pod name.
 */
name: string
/**
 * How full its volume is.
 */
usedPercent: number
/**
 * How much of its volume the binary logs take.
 */
binlogPercent: number
/**
 * Why binary logs are kept although the volume is nearly full.
 */
message?: string
}[]
/**
 * When a pending expansion was first seen.
 */
expandingSince?: string
/**
 * A volume is nearly full or its expansion has failed, and what to do.
 */
warning?: string
}
/**
 * Settings that can lose writes, and what they may have left behind.
 */
settings?: {
/**
 * As each member has reported last.
 */
unsafe?: {
/**
 * Pod name. Absent for an entry of spec.config that no member has reported.
 */
member?: string
/**
 * The variable or option.
 */
name: string
/**
 * The beginning of its value.
 */
value: string
/**
 * It comes from SET PERSIST.
 */
persisted?: boolean
}[]
/**
 * The setting that may have kept writes from other members, until that is accepted.
 */
membersMayDiffer?: string
/**
 * A restore of a backup from before this time may lack writes.
 */
unloggedUntil?: string
}
/**
 * Members whose mysqld has ended without a shutdown. An entry outlives its pod.
 */
crashes?: {
/**
 * Pod name.
 */
name: string
/**
 * Its crashes so far.
 */
count: number
/**
 * When it last crashed, or restarted after that.
 */
lastTime: string
/**
 * OOMKilled, or Crashed for another or an unknown cause.
 */
lastReason: string
}[]
/**
 * Signs of writes that have bypassed the binary log, and what the comparison of the members has found.
 */
unloggedWrites?: {
/**
 * Those that no comparison has disproved. A single member keeps them until it has others to compare with.
 */
signs?: {
/**
 * Pod name.
 */
member?: string
/**
 * set, setSession, session, import, uncounted, converted, definitions, skipped, filtered or returned.
 */
sign: string
}[]
/**
 * Internal. The last occurrence of each sign, so that it counts once.
 */
marks?: {
/**
 * Pod name.
 */
member: string
/**
 * As above.
 */
sign: string
/**
 * Changes when the sign appears again.
 */
mark: string
}[]
/**
 * Members on which a session has sql_log_bin off.
 */
openOn?: string[]
/**
 * Internal. Goes up with each sign and when such a session ends. An earlier comparison is then void.
 */
round?: number
/**
 * The last signs that have followed each other.
 */
series?: {
/**
 * Internal. Those within a minute count once.
 */
count: number
/**
 * Internal. When the last one was counted.
 */
lastAt: string
/**
 * They keep coming, so the next comparison and backup wait until then. Each further sign puts it off.
 */
deferredUntil?: string
}
/**
 * Internal. The comparison that an agent is asked for.
 */
request?: string
/**
 * Members whose rows differ.
 */
differences?: {
/**
 * Pod name.
 */
name: string
/**
 * The primary with which it was compared.
 */
from: string
/**
 * The first tables that differ.
 */
tables: string
/**
 * Internal. Its server_uuid. A new volume voids the entry.
 */
uuid: string
/**
 * Internal. Its last clone, in milliseconds since the epoch. A later one voids the entry.
 */
clonedAt?: number
}[]
/**
 * Members that were scaled away during the last comparison and have a volume. They are compared when they return.
 */
leftOut?: string[]
/**
 * A backup from before this time may lack such writes.
 */
backupAfter?: string
}
/**
 * The last comparison of the members' tables, for as long as they differ.
 */
differingTables?: {
/**
 * Pod name.
 */
name: string
/**
 * Equal on members with the same tables and columns.
 */
digest: string
/**
 * How many tables it has in the databases that differ.
 */
tables: string
/**
 * Internal. Its server_uuid. A new volume voids the entry.
 */
uuid: string
/**
 * Internal. Its last clone, in milliseconds since the epoch. A later one voids the entry.
 */
clonedAt?: number
}[]
/**
 * The certificate that the members present.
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
 * Backup status. The full list of backups is in the bucket.
 */
backup?: {
/**
 * Start of the recovery window.
 */
firstRecoverabilityPoint?: string
/**
 * Start of the gapless binlog archive that point-in-time recovery uses.
 */
continuousSince?: string
/**
 * Time of the last archived commit. Updated at most every ten minutes.
 */
lastRecoverabilityPoint?: string
/**
 * The newest successful backup.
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
 * Version of the server that wrote it.
 */
version?: string
/**
 * Size once restored.
 */
dataBytes?: number
/**
 * The transactions in it. Absent if the set is very long.
 */
gtidExecuted?: string
/**
 * Internal. A digest of the store and the key that spec.backup named for it.
 */
place?: string
/**
 * Internal. A digest of the time zone and the settings with which the binary log after it is replayed.
 */
settings?: string
/**
 * How many tables it has without their rows.
 */
tablesLeftOut?: number
/**
 * A non-fatal error such as a failure to delete old backups.
 */
warning?: string
}
/**
 * Internal. The primary's time zone, and its other settings that the binary log does not carry. A backup follows each change.
 */
settings?: {
/**
 * A digest of them.
 */
digest: string
/**
 * When the last change was noticed.
 */
changedAt?: string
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
 * Machine-readable reason.
 */
reason: string
/**
 * Human-readable message.
 */
message: string
/**
 * Internal. A digest of the store and the key that spec.backup named for it.
 */
place?: string
}
/**
 * The last backup that passed verification.
 */
lastVerified?: {
/**
 * Its name in the bucket.
 */
name: string
/**
 * Time of the verification.
 */
time: string
/**
 * Internal. A digest of the store and the key that spec.backup named for it.
 */
place?: string
}
/**
 * The last failed backup verification.
 */
lastFailedVerification?: {
/**
 * When it ended.
 */
time: string
/**
 * Machine-readable reason.
 */
reason: string
/**
 * Human-readable message.
 */
message: string
/**
 * Internal. A digest of the store and the key that spec.backup named for it.
 */
place?: string
}
/**
 * The last verification whose restore was equal to the live data.
 */
lastCompared?: {
/**
 * The backup that was restored.
 */
name: string
/**
 * Time of the checksums of the live data.
 */
time: string
/**
 * How many tables were equal.
 */
tables: number
/**
 * How many were left out because they are not InnoDB, such as MEMORY tables.
 */
leftOut: number
}
/**
 * A later verification could restore, but not compare.
 */
notCompared?: {
/**
 * When it ended.
 */
time: string
/**
 * Why.
 */
message: string
}
/**
 * A restore differed from the live data. It stays until a comparison holds.
 */
difference?: {
/**
 * Time of the first checksums that differed.
 */
since: string
/**
 * Time of the last ones.
 */
time: string
/**
 * The backup that was restored.
 */
backup: string
/**
 * How many tables differed.
 */
count: number
/**
 * The first of them. The log of the Job has all.
 */
tables: string[]
/**
 * Internal. The last backup after which a verification ran by itself.
 */
rechecked?: string
/**
 * Internal. A digest of the store and the key that spec.backup named for it.
 */
place?: string
}
/**
 * Internal. Runs that ended later are not in this status yet.
 */
seenUntil?: string
/**
 * Deadline for the next successful backup.
 */
due?: string
/**
 * When binlog archiving was first seen to be behind.
 */
behindSince?: string
}
/**
 * Service Binding reference.
 */
binding?: {
/**
 * The Secret of the first user in spec.users.
 */
name: string
}
/**
 * Ready, Available (accepts writes), Progressing, Degraded, Protected (backups are current), PoolerReady with spec.pooler and, only while true, WritesRejected. The reason of Ready is the cluster's state.
 */
conditions?: {
/**
 * Ready, Available, Progressing, Degraded, Protected, PoolerReady or WritesRejected.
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
