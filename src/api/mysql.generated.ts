// Generated from crds/mysql.yaml by `npm run generate`: do not edit.

/**
 * Desired state of the cluster.
 */
export interface MysqlSpec {
  /**
   * Number of members, 0 to 9 (the most that Group Replication allows). 3 survives the loss of one member, 5 of two. An even number survives no more than the odd one below it. 0 hibernates: no pods, all data kept.
   */
  size: number;
  /**
   * Image with mysqld, mysql, bash and coreutils, for example mysql:9.7. A change starts a rolling update, with the primary last.
   */
  image: string;
  /**
   * The volume of each member.
   *
   * @default {}
   */
  storage?: {
    /**
     * Size of each member's volume. It can grow if the StorageClass allows expansion. It can be lowered only to revert a rejected expansion.
     *
     * @default "10Gi"
     */
    size?: number | string;
    /**
     * Lets the volumes grow by half whenever one is 80% full, up to this size. The StorageClass must allow expansion. When absent, they do not grow by themselves.
     */
    maxSize?: number | string;
    /**
     * Share of each volume for binary logs; the oldest beyond it are purged. When absent it is 25, unless you set a retention such as binlog_expire_logs_seconds.
     */
    binlogPercent?: number;
    /**
     * StorageClass of the volumes; the cluster's default when absent. The class cannot be changed later.
     */
    storageClassName?: string;
    /**
     * What happens to volumes and passwords when this Mysql is deleted. Retain keeps them: a Mysql created again under the same name starts with the old data. Delete removes them.
     *
     * @default "Retain"
     */
    whenDeleted?: "Retain" | "Delete";
  };
  /**
   * CPU and memory of each member, shared by its server and its agent. MySQL's buffers are sized from the memory limit.
   */
  resources?: {
    /**
     * Amounts by resource name (cpu, memory).
     */
    requests?: {
      [k: string]: number | string;
    };
    /**
     * Amounts by resource name (cpu, memory).
     */
    limits?: {
      [k: string]: number | string;
    };
  };
  /**
   * The MySQL components of every member, without the prefix component_, for example query_attributes. A change takes a rolling update. If this is set, members uninstall all others when they start. classic_hashing, which has MD5() and SHA1() from MySQL 9.6 on, need not be listed.
   *
   * @maxItems 32
   */
  components?: string[];
  /**
   * mysqld options as in my.cnf, for example max_connections: 500. Values are strings, numbers or booleans; write true for an option without a value. Dynamic variables change without a restart, others by a rolling update. Reserved and unknown variables are named in the Ready condition.
   */
  config?: {
    /**
     * This mysqld option is fixed when the data directory is initialized.
     */
    innodb_data_file_path?: number | string;
    /**
     * This mysqld option is fixed when the data directory is initialized.
     */
    innodb_page_size?: number | string;
    /**
     * This mysqld option is fixed when the data directory is initialized.
     */
    innodb_undo_tablespaces?: number | string;
    /**
     * This mysqld option is fixed when the data directory is initialized.
     */
    lower_case_table_names?: number | string;
    [k: string]: unknown;
  };
  /**
   * Name of a Secret of yours with the key root-password; it is used for root instead of a generated one. The other accounts stay in the operator's own Secret.
   */
  credentialsSecret?: string;
  /**
   * Secret with tls.crt, tls.key and ca.crt, as cert-manager writes it. The members present this certificate. By default the operator issues one. In both cases the CA is under ca.crt in the Secret NAME-certificate.
   */
  tlsSecret?: string;
  /**
   * Further names in the certificate that the operator issues. A change restarts no member.
   */
  certificate?: {
    /**
     * For example db.example.com or *.example.com.
     *
     * @maxItems 100
     */
    dnsNames?: string[];
    /**
     * IPv4 or IPv6 addresses.
     *
     * @maxItems 100
     */
    ipAddresses?: string[];
  };
  /**
   * Exposes the Services beyond the Kubernetes cluster.
   */
  services?: {
    /**
     * Settings of the Service NAME, which routes to the primary.
     */
    primary?: {
      /**
       * The Service type. Default: ClusterIP.
       */
      type?: "ClusterIP" | "NodePort" | "LoadBalancer";
      /**
       * Additional labels.
       */
      labels?: {
        [k: string]: string;
      };
      /**
       * Additional annotations.
       */
      annotations?: {
        [k: string]: string;
      };
      /**
       * The only clients that the load balancer admits, as CIDR ranges.
       *
       * @maxItems 1000
       */
      loadBalancerSourceRanges?: string[];
      /**
       * The load balancer implementation, as in a Service.
       */
      loadBalancerClass?: string;
      /**
       * How external traffic is routed to nodes, as in a Service.
       */
      externalTrafficPolicy?: "Cluster" | "Local";
      /**
       * The port on each node, as in a Service.
       */
      nodePort?: number;
    };
    /**
     * Settings of the Service NAME-read, which serves reads.
     */
    read?: {
      /**
       * The Service type. Default: ClusterIP.
       */
      type?: "ClusterIP" | "NodePort" | "LoadBalancer";
      /**
       * Additional labels.
       */
      labels?: {
        [k: string]: string;
      };
      /**
       * Additional annotations.
       */
      annotations?: {
        [k: string]: string;
      };
      /**
       * The only clients that the load balancer admits, as CIDR ranges.
       *
       * @maxItems 1000
       */
      loadBalancerSourceRanges?: string[];
      /**
       * The load balancer implementation, as in a Service.
       */
      loadBalancerClass?: string;
      /**
       * How external traffic is routed to nodes, as in a Service.
       */
      externalTrafficPolicy?: "Cluster" | "Local";
      /**
       * The port on each node, as in a Service.
       */
      nodePort?: number;
    };
  };
  /**
   * Labels and annotations for all objects of this Mysql and its volume claims. Pods take theirs from podTemplate, so a change restarts no member.
   */
  commonMetadata?: {
    /**
     * Additional labels.
     */
    labels?: {
      [k: string]: string;
    };
    /**
     * Additional annotations.
     */
    annotations?: {
      [k: string]: string;
    };
  };
  /**
   * The member agent, a container beside each server. A change starts a rolling update.
   */
  agent?: {
    /**
     * Resources of the agent's container, in addition to spec.resources. By default the agent takes 64Mi and a tenth of the CPU, at most 200m, out of spec.resources.
     */
    resources?: {
      /**
       * Amounts by resource name (cpu, memory).
       */
      requests?: {
        [k: string]: number | string;
      };
      /**
       * Amounts by resource name (cpu, memory).
       */
      limits?: {
        [k: string]: number | string;
      };
    };
  };
  /**
   * Adds mysqld_exporter to each member, on the port metrics (9104), with an account of its own. `metrics: {}` is enough. A change starts a rolling update.
   */
  metrics?: {
    /**
     * mysqld_exporter 0.15 or later. Default: the installer's choice.
     */
    image?: string;
    /**
     * Further arguments, for example --collect.perf_schema.eventsstatements.
     *
     * @maxItems 100
     */
    args?: string[];
    /**
     * Resources of the exporter's container. By default it may use 64Mi.
     */
    resources?: {
      /**
       * Amounts by resource name (cpu, memory).
       */
      requests?: {
        [k: string]: number | string;
      };
      /**
       * Amounts by resource name (cpu, memory).
       */
      limits?: {
        [k: string]: number | string;
      };
    };
  };
  /**
   * Adds a connection pooler behind the Service NAME-pooler, where many clients share a few connections to the primary. `pooler: {}` is enough. A change restarts no member.
   */
  pooler?: {
    /**
     * Unused: the pooler runs in the operator's image.
     */
    image?: string;
    /**
     * Number of pods. Default: 2.
     */
    replicas?: number;
    /**
     * Connections to the primary, divided among the pods. At most 80% of its max_connections. Default: 40%.
     */
    maxServerConnections?: number;
    /**
     * Resources of each pooler pod. By default it requests 100m and 96Mi, and may use 512Mi. A memory limit below 128Mi is raised to 128Mi.
     */
    resources?: {
      /**
       * Amounts by resource name (cpu, memory).
       */
      requests?: {
        [k: string]: number | string;
      };
      /**
       * Amounts by resource name (cpu, memory).
       */
      limits?: {
        [k: string]: number | string;
      };
    };
    /**
     * Settings of the Service NAME-pooler.
     */
    service?: {
      /**
       * The Service type. Default: ClusterIP.
       */
      type?: "ClusterIP" | "NodePort" | "LoadBalancer";
      /**
       * Additional labels.
       */
      labels?: {
        [k: string]: string;
      };
      /**
       * Additional annotations.
       */
      annotations?: {
        [k: string]: string;
      };
      /**
       * The only clients that the load balancer admits, as CIDR ranges.
       *
       * @maxItems 1000
       */
      loadBalancerSourceRanges?: string[];
      /**
       * The load balancer implementation, as in a Service.
       */
      loadBalancerClass?: string;
      /**
       * How external traffic is routed to nodes, as in a Service.
       */
      externalTrafficPolicy?: "Cluster" | "Local";
      /**
       * The port on each node, as in a Service.
       */
      nodePort?: number;
    };
    /**
     * Metadata and scheduling of the pooler's pods.
     */
    podTemplate?: {
      /**
       * Merged over spec.podTemplate.labels.
       */
      labels?: {
        [k: string]: string;
      };
      /**
       * Additional annotations.
       */
      annotations?: {
        [k: string]: string;
      };
      /**
       * Node selector of the pooler's pods. Defaults to that of the members.
       */
      nodeSelector?: {
        [k: string]: string;
      };
      /**
       * Affinity of the pooler's pods. Defaults to the node affinity of the members.
       */
      affinity?: {
        [k: string]: unknown;
      };
      /**
       * Tolerations of the pooler's pods. Defaults to those of the members.
       *
       * @maxItems 1000
       */
      tolerations?: {
        [k: string]: unknown;
      }[];
      /**
       * Topology spread constraints of the pooler's pods. By default they spread over nodes where possible.
       *
       * @maxItems 1000
       */
      topologySpreadConstraints?: {
        [k: string]: unknown;
      }[];
      /**
       * Priority class of the pooler's pods. Defaults to that of the members.
       */
      priorityClassName?: string;
      /**
       * Security context of the pooler's pods. Defaults to that of the members.
       */
      securityContext?: {
        [k: string]: unknown;
      };
      /**
       * How long a pod that is replaced waits for its clients to disconnect. Default: 300.
       */
      terminationGracePeriodSeconds?: number;
    };
  };
  /**
   * Stops the members while no client uses them. The next connection starts them, and is held meanwhile. Adding or removing it starts a rolling update.
   */
  sleep?: {
    /**
     * How long all members must be without client connections before the Mysql falls asleep.
     */
    afterIdle: string;
    /**
     * Users whose connections do not keep the Mysql awake, such as a monitoring account. The operator's own accounts are always ignored.
     *
     * @maxItems 100
     */
    ignoreUsers?: string[];
  };
  /**
   * Pauses reconciliation. The status is still updated.
   *
   * @default false
   */
  paused?: boolean;
  /**
   * Ordinal of the member that should be the primary. A change is a planned switchover.
   */
  primary?: number;
  /**
   * How far secondaries may fall behind, and how long a volume may hang. A change restarts nothing.
   */
  replication?: {
    /**
     * The maximum replica lag. A secondary that exceeds it leaves the read Service if another secondary can serve, and the Mysql is Degraded. 0 means no limit. Default: 60.
     */
    maxLagSeconds?: number;
    /**
     * How long sessions on a secondary or a follower may hold up a replicated transaction with their locks. Then they are ended. On a newly elected primary they are ended at once. Default: 30.
     */
    applierGracePeriodSeconds?: number;
    /**
     * How long a member's volume may hang while those of all other members work. Its server is then killed, so that the group goes on without it. A primary whose volume alone is slow hands over after this time, or 20 s if that is longer. 0 turns both off, and lets a slow secondary throttle the primary. Default: 15.
     */
    diskTimeoutSeconds?: number;
  };
  /**
   * The standing comparison of the members' rows. In a group, it compares the tables that were written, without row locks. A change restarts nothing.
   */
  rowComparison?: {
    /**
     * The share of the time in which one session on each member reads for the comparison. 0 turns it off. Default: 5.
     */
    timePercent?: number;
    /**
     * Tables that may differ between the members, each as `database.table`. They are not compared, so a failover or a restore may change their rows. Backups are then taken from the primary.
     *
     * @maxItems 100
     */
    acceptedTables?: string[];
  };
  /**
   * How old a transaction, statement or table lock may get while it delays a planned change of the primary. Its session is then ended. Other sessions keep writing meanwhile, and DDL that has begun by then may finish. A terminating pod waits 30 s at most. Default: 30.
   */
  transactionGracePeriodSeconds?: number;
  /**
   * Databases to create. Removing an entry does not drop the database.
   *
   * @maxItems 500
   */
  databases?: {
    /**
     * Database name.
     */
    name: string;
    /**
     * Character set of new tables, for example utf8mb4. Defaults to that of the server.
     */
    characterSet?: string;
    /**
     * Collation of new tables, for example utf8mb4_0900_ai_ci. Defaults to that of the character set.
     */
    collation?: string;
    /**
     * The value absent drops the database and everything in it. The database is kept while a user in spec.users still names it.
     *
     * @default "present"
     */
    ensure?: "present" | "absent";
    /**
     * With `ensure: absent`, the id of the database to drop. The first drop needs no id. A later drop is refused without it, and the Degraded condition then gives the id.
     */
    confirmDrop?: string;
  }[];
  /**
   * Application accounts. Each gets a connection Secret NAME-USER. Removing an entry does not drop the account.
   *
   * @maxItems 500
   */
  users?: {
    /**
     * User name. In the name of its Secret, "_" becomes "-".
     */
    name: string;
    /**
     * Databases on which the user has all privileges. The user's first database goes into its Secret.
     *
     * @maxItems 50
     *
     * Items: Name of a database.
     */
    owner?: string[];
    /**
     * Databases in which the user may read and modify rows, without DDL.
     *
     * @maxItems 50
     *
     * Items: Name of a database.
     */
    readWrite?: string[];
    /**
     * Databases that the user may read.
     *
     * @maxItems 50
     *
     * Items: Name of a database.
     */
    readOnly?: string[];
    /**
     * A Secret with the password. Default: a generated one.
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
     * The maximum number of connections of this user to one member, including those through the pooler. Further connections get error 1226.
     */
    maxConnections?: number;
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
      privileges: string[];
      /**
       * *.*, a database as in app.*, or a table as in app.orders.
       */
      level: string;
    }[];
    /**
     * absent drops the user. Its Secret remains until the Mysql is deleted.
     *
     * @default "present"
     */
    ensure?: "present" | "absent";
  }[];
  /**
   * The namespaces, besides the Mysql's own, whose MysqlDatabases may use this Mysql. Removing a namespace locks its users, and drops nothing.
   */
  sharing?: {
    /**
     * Names of the allowed namespaces.
     *
     * @maxItems 1000
     */
    namespaces?: string[];
    /**
     * Selects further allowed namespaces by their labels. An empty selector allows all.
     */
    namespaceSelector?: {
      /**
       * Labels that must all match, as in a label selector.
       */
      matchLabels?: {
        [k: string]: string;
      };
      /**
       * Requirements that must all be met, as in a label selector.
       *
       * @maxItems 50
       */
      matchExpressions?: {
        /**
         * The label key.
         */
        key: string;
        /**
         * How the label is compared with the values.
         */
        operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
        /**
         * The label values for In and NotIn.
         *
         * @minItems 1
         * @maxItems 200
         */
        values?: string[];
      }[];
    };
    /**
     * Limits for the MysqlDatabases of each namespace.
     */
    perNamespace?: {
      /**
       * The maximum number of databases. Databases of deleted MysqlDatabases count until they are dropped. Lowering the limit removes no database.
       */
      maxDatabases?: number;
      /**
       * The maximum sum of maxConnections over the namespace's users. Lowering it lowers their limits, and locks no account.
       */
      maxConnections?: number;
    };
    /**
     * Gives databases to namespaces, which may then use and drop them. Removing an entry does not take one back.
     *
     * @maxItems 500
     */
    handOver?: {
      /**
       * Database name.
       */
      database: string;
      /**
       * The namespace that becomes the owner of the database.
       */
      namespace: string;
    }[];
  };
  /**
   * Creates NetworkPolicies for the pods of this Mysql, which then accept connections only from these peers, the operator and each other. A change restarts no member.
   */
  networkPolicy?: {
    /**
     * Who may connect to the members and the pooler, as in `from` of a NetworkPolicy.
     *
     * @maxItems 100
     */
    clients?: {
      /**
       * Selects the allowed pods, as in a NetworkPolicy.
       */
      podSelector?: {
        /**
         * Labels that must all match, as in a label selector.
         */
        matchLabels?: {
          [k: string]: string;
        };
        /**
         * Requirements that must all be met, as in a label selector.
         *
         * @maxItems 50
         */
        matchExpressions?: {
          /**
           * The label key.
           */
          key: string;
          /**
           * How the label is compared with the values.
           */
          operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
          /**
           * The label values for In and NotIn.
           *
           * @minItems 1
           * @maxItems 200
           */
          values?: string[];
        }[];
      };
      /**
       * Selects the allowed namespaces, as in a NetworkPolicy.
       */
      namespaceSelector?: {
        /**
         * Labels that must all match, as in a label selector.
         */
        matchLabels?: {
          [k: string]: string;
        };
        /**
         * Requirements that must all be met, as in a label selector.
         *
         * @maxItems 50
         */
        matchExpressions?: {
          /**
           * The label key.
           */
          key: string;
          /**
           * How the label is compared with the values.
           */
          operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
          /**
           * The label values for In and NotIn.
           *
           * @minItems 1
           * @maxItems 200
           */
          values?: string[];
        }[];
      };
      /**
       * The allowed IP addresses, as in a NetworkPolicy.
       */
      ipBlock?: {
        /**
         * A range of addresses.
         */
        cidr: string;
        /**
         * Ranges within cidr that are not allowed.
         *
         * @maxItems 100
         *
         * Items: A range of addresses.
         */
        except?: string[];
      };
    }[];
    /**
     * Who may scrape the exporter of spec.metrics and the pooler.
     *
     * @maxItems 100
     */
    metrics?: {
      /**
       * Selects the allowed pods, as in a NetworkPolicy.
       */
      podSelector?: {
        /**
         * Labels that must all match, as in a label selector.
         */
        matchLabels?: {
          [k: string]: string;
        };
        /**
         * Requirements that must all be met, as in a label selector.
         *
         * @maxItems 50
         */
        matchExpressions?: {
          /**
           * The label key.
           */
          key: string;
          /**
           * How the label is compared with the values.
           */
          operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
          /**
           * The label values for In and NotIn.
           *
           * @minItems 1
           * @maxItems 200
           */
          values?: string[];
        }[];
      };
      /**
       * Selects the allowed namespaces, as in a NetworkPolicy.
       */
      namespaceSelector?: {
        /**
         * Labels that must all match, as in a label selector.
         */
        matchLabels?: {
          [k: string]: string;
        };
        /**
         * Requirements that must all be met, as in a label selector.
         *
         * @maxItems 50
         */
        matchExpressions?: {
          /**
           * The label key.
           */
          key: string;
          /**
           * How the label is compared with the values.
           */
          operator: "In" | "NotIn" | "Exists" | "DoesNotExist";
          /**
           * The label values for In and NotIn.
           *
           * @minItems 1
           * @maxItems 200
           */
          values?: string[];
        }[];
      };
      /**
       * The allowed IP addresses, as in a NetworkPolicy.
       */
      ipBlock?: {
        /**
         * A range of addresses.
         */
        cidr: string;
        /**
         * Ranges within cidr that are not allowed.
         *
         * @maxItems 100
         *
         * Items: A range of addresses.
         */
        except?: string[];
      };
    }[];
  };
  /**
   * SQL files that run once on new data, in the order of their keys, after the databases and users exist. Skipped on existing or restored data. A change of this field starts a rolling update.
   */
  initSql?: {
    /**
     * Name of a ConfigMap whose keys end in .sql or .sql.gz.
     */
    configMap?: string;
    /**
     * Name of a Secret whose keys end in .sql or .sql.gz. Errors in these files are reported without their text.
     */
    secret?: string;
  };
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
      provider?: "s3" | "azure";
      /**
       * Name of the bucket, or of the Azure container. It must exist.
       */
      bucket: string;
      /**
       * Key prefix. Backups are stored under prefix/namespace/name.
       */
      prefix?: string;
      /**
       * Address of the S3 server, for example https://s3.example.com. Absent: AWS. For Azure, that of the storage account.
       */
      endpoint?: string;
      /**
       * S3 only. true puts the bucket in the path of requests, false in the host name (virtual-hosted style). Default: true with an endpoint, otherwise false.
       */
      forcePathStyle?: boolean;
      /**
       * Region that requests are signed for (default: us-east-1).
       */
      region?: string;
      /**
       * Secret with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and optionally AWS_SESSION_TOKEN. Without it, Jobs use the IAM role (IRSA or EKS Pod Identity) of podTemplate.serviceAccountName, and binlog archiving uses that of the service account mysql-operator-archive. Azure requires it, with AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN.
       */
      credentialsSecret?: string;
      /**
       * Secret with the key ca.crt when the server has a certificate of your own CA.
       */
      caSecret?: string;
    };
    /**
     * Archives the binary log for point-in-time recovery, with an RPO of about a minute. Default: true.
     */
    continuous?: boolean;
    /**
     * Cron schedule of full backups, in UTC, for example "0 3 * * *". Without it, backups are taken on demand and when recovery needs one.
     */
    schedule?: string;
    /**
     * Limits how fast a backup copies the data from a member, in MiB a second, to spare that member's volume. Default: no limit.
     */
    cloneMiBPerSecond?: number;
    /**
     * Bounds restore time: takes a backup when the binary log since the last one is larger than the data, or when both near spec.storage.size.
     */
    onLogGrowth?: {
      /**
       * Whether growth of the binary log triggers backups. Default: true.
       */
      enabled?: boolean;
      /**
       * The minimum time since the last backup, successful or not. Default: 1h.
       */
      minInterval?: string;
    };
    /**
     * The longest acceptable time of a restore, for example 2h. A backup starts early enough to keep the estimate in status.backup.restoreEstimate below it, but at most once in onLogGrowth.minInterval.
     */
    recoveryTimeObjective?: string;
    /**
     * Recovery window, for example 30d, 4w or 6m. Older backups are deleted after a successful backup; the last successful one is always kept. By default all are kept.
     */
    retentionPolicy?: string;
    /**
     * Cron schedule of backup verification, which restores the newest backup on a scratch volume and starts a server on it.
     */
    verify?: string;
    /**
     * Verification also takes checksums of the live tables, replays the binary log to their GTID set, and compares. It reads all rows of one member, a secondary if there is one. Default: false.
     */
    compareRows?: boolean;
    /**
     * The scratch volume of each run. Default: size and class of the members.
     */
    storage?: {
      /**
       * Size of the scratch volume, which must hold all data.
       */
      size?: number | string;
      /**
       * StorageClass of the volume.
       */
      storageClassName?: string;
    };
    /**
     * Secret whose entry `key` encrypts new backups (AES-256-GCM). All entries decrypt, so keep old keys under other names. A backup cannot be restored without its key.
     */
    encryptionSecret?: string;
  };
  /**
   * Where the initial data come from. It applies only while this Mysql has no data, and never overwrites any.
   */
  restore?: {
    /**
     * The bucket. Default: that of spec.backup.
     */
    store?: {
      /**
       * The API of the store: s3, or azure for Azure Blob Storage. Absent: s3.
       */
      provider?: "s3" | "azure";
      /**
       * Name of the bucket, or of the Azure container. It must exist.
       */
      bucket: string;
      /**
       * Key prefix. Backups are stored under prefix/namespace/name.
       */
      prefix?: string;
      /**
       * Address of the S3 server, for example https://s3.example.com. Absent: AWS. For Azure, that of the storage account.
       */
      endpoint?: string;
      /**
       * S3 only. true puts the bucket in the path of requests, false in the host name (virtual-hosted style). Default: true with an endpoint, otherwise false.
       */
      forcePathStyle?: boolean;
      /**
       * Region that requests are signed for (default: us-east-1).
       */
      region?: string;
      /**
       * Secret with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and optionally AWS_SESSION_TOKEN. Without it, Jobs use the IAM role (IRSA or EKS Pod Identity) of podTemplate.serviceAccountName, and binlog archiving uses that of the service account mysql-operator-archive. Azure requires it, with AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN.
       */
      credentialsSecret?: string;
      /**
       * Secret with the key ca.crt when the server has a certificate of your own CA.
       */
      caSecret?: string;
    };
    /**
     * Name of the Mysql whose backups are restored. Defaults to the name of this Mysql.
     */
    name?: string;
    /**
     * Namespace of the Mysql whose backups are restored. Defaults to the namespace of this Mysql.
     */
    namespace?: string;
    /**
     * Backup to restore without binlog replay. By default the latest recoverable state is restored.
     */
    backup?: string;
    /**
     * Point-in-time recovery target. Restores the transactions committed up to this time, to the microsecond.
     */
    targetTime?: string;
    /**
     * Point-in-time recovery target. Restores the transactions committed before this one.
     */
    beforeGtid?: string;
    /**
     * GTID set of the transactions to leave out of the replay, for a restore that stops at one that cannot be applied. The Event Restored lists the tables that may then differ.
     */
    skipGtids?: string;
    /**
     * Replay a change whose rows the binary log lacks, such as a converted MEMORY table. Those rows are then missing. After such a change, or with skipGtids, changes that need a missing row are passed over and reported.
     */
    allowMissingRows?: boolean;
    /**
     * Secret whose entries decrypt the backups and binlog segments. Defaults to that of spec.backup.
     */
    encryptionSecret?: string;
    /**
     * Migrates from a running MySQL server of the same series by cloning it once. Stop writes to it first.
     */
    server?: {
      /**
       * Host name or address of the server.
       */
      host: string;
      /**
       * Port of the server.
       *
       * @default 3306
       */
      port?: number;
      /**
       * Secret with the keys username and password of an account with the privilege BACKUP_ADMIN.
       */
      credentialsSecret: string;
    };
  };
  /**
   * Copies a live MySQL server into this new Mysql, and replicates from it, read-only, until the promotion. That server, the upstream, needs GTIDs, and MySQL 8.0 or later of this series or the one before.
   */
  follow?: {
    /**
     * DNS name or IPv4 address of the upstream.
     */
    host: string;
    /**
     * Port of the upstream. Default: 3306.
     */
    port?: number;
    /**
     * Secret with the keys username and password. The account needs SELECT, SHOW VIEW, TRIGGER, EVENT, LOCK TABLES, REPLICATION SLAVE and REPLICATION CLIENT on *.*, and BACKUP_ADMIN for a clone.
     */
    credentialsSecret: string;
    /**
     * Secret with the key ca.crt, by which the upstream's certificate is verified. Without it, TLS only encrypts.
     */
    caSecret?: string;
    /**
     * Compares this Mysql with the upstream, waits until the upstream is read-only, applies its last transactions, and makes this Mysql writable for good. A new Mysql with this field is refused if its bucket holds the later data of one that was promoted.
     */
    promote?: boolean;
    /**
     * For an upstream that cannot be made read-only, and whose writers you have stopped. The promotion proceeds once the upstream has logged no write for this many seconds. Any later write on the upstream is lost.
     */
    writersStoppedSeconds?: number;
  };
  /**
   * Makes the Mysql refuse all writes, even from root and after a failover. Set it on an upstream before you promote its follower. Needs MySQL 8.0.26 or later.
   */
  readOnly?: boolean;
  /**
   * Overrides for the pods of backup, verification and restore Jobs. A change restarts a running restore, but no member.
   */
  jobPodTemplate?: {
    /**
     * Merged over podTemplate.labels. The operator's own take precedence.
     */
    labels?: {
      [k: string]: string;
    };
    /**
     * Merged over podTemplate.annotations and over the operator's annotations that request native sidecars.
     */
    annotations?: {
      [k: string]: string;
    };
    /**
     * Resources of each Job container, instead of those derived from spec.resources.
     */
    resources?: {
      /**
       * Amounts by resource name (cpu, memory).
       */
      requests?: {
        [k: string]: number | string;
      };
      /**
       * Amounts by resource name (cpu, memory).
       */
      limits?: {
        [k: string]: number | string;
      };
    };
  };
  /**
   * Metadata, scheduling and additions of the pods. A change starts a rolling update.
   */
  podTemplate?: {
    /**
     * Additional labels. The operator's own take precedence.
     */
    labels?: {
      [k: string]: string;
    };
    /**
     * Additional annotations.
     */
    annotations?: {
      [k: string]: string;
    };
    /**
     * Node labels that a member's node must have.
     */
    nodeSelector?: {
      [k: string]: string;
    };
    /**
     * Affinity, as in a pod. By default members avoid each other's nodes where possible.
     */
    affinity?: {
      [k: string]: unknown;
    };
    /**
     * Tolerations, as in a pod.
     *
     * @maxItems 1000
     */
    tolerations?: {
      [k: string]: unknown;
    }[];
    /**
     * Topology spread constraints, as in a pod.
     *
     * @maxItems 1000
     */
    topologySpreadConstraints?: {
      [k: string]: unknown;
    }[];
    /**
     * Name of the pods' PriorityClass.
     */
    priorityClassName?: string;
    /**
     * How long a member may take to shut down in a drain, a scale-down or a hibernation. Default: 32 for each GiB of the memory limit, and at least 120.
     */
    terminationGracePeriodSeconds?: number;
    /**
     * Secrets with registry credentials.
     *
     * @maxItems 1000
     */
    imagePullSecrets?: {
      /**
       * Name of the Secret.
       */
      name?: string;
    }[];
    /**
     * The ServiceAccount that the pods run as. It needs no RBAC permissions.
     */
    serviceAccountName?: string;
    /**
     * As in a pod, for members and Jobs. It replaces the default runAsUser, runAsGroup and fsGroup of 999, so `securityContext: {}` leaves these to the platform, as OpenShift requires.
     */
    securityContext?: {
      [k: string]: unknown;
    };
    /**
     * Sidecars of each member, as in a pod.
     *
     * @maxItems 50
     */
    containers?: {
      /**
       * A name that is unique within the pod.
       */
      name: string;
      /**
       * The container's image.
       */
      image: string;
      [k: string]: unknown;
    }[];
    /**
     * Init containers of each member, as in a pod.
     *
     * @maxItems 50
     */
    initContainers?: {
      /**
       * A name that is unique within the pod.
       */
      name: string;
      /**
       * The container's image.
       */
      image: string;
      [k: string]: unknown;
    }[];
    /**
     * Environment variables of each member's mysqld container, as in a pod.
     *
     * @maxItems 200
     */
    env?: {
      /**
       * Name of the environment variable.
       */
      name: string;
      /**
       * Value of the variable, unless valueFrom is set.
       */
      value?: string;
      [k: string]: unknown;
    }[];
    /**
     * Further volumes of each member, as in a pod.
     *
     * @maxItems 100
     */
    volumes?: {
      /**
       * A name that is unique within the pod.
       */
      name: string;
      [k: string]: unknown;
    }[];
    /**
     * Further mounts of the members' container mysqld, as in a pod.
     *
     * @maxItems 100
     */
    volumeMounts?: {
      /**
       * Name of the volume.
       */
      name: string;
      /**
       * An absolute path.
       */
      mountPath: string;
      [k: string]: unknown;
    }[];
  };
}

/**
 * Observed state of the cluster. Written by the operator only. Fields marked Internal are its bookkeeping, which your scripts and tools should not read.
 */
export interface MysqlStatus {
  /**
   * Names of the members that are known to be ONLINE, sorted.
   */
  nodes?: string[];
  /**
   * Name of the primary; absent when the operator knows of none.
   */
  primary?: string;
  /**
   * Name of the member that was last seen as the primary. Only set while status.primary is absent.
   */
  lastPrimary?: string;
  /**
   * One entry per member, by ordinal.
   */
  members?: {
    /**
     * Pod name.
     */
    name: string;
    /**
     * PRIMARY or SECONDARY in the group's majority view.
     */
    role?: string;
    /**
     * MEMBER_STATE of Group Replication, or Missing, NotReady or Unanswering if the server cannot be queried.
     */
    state: string;
    /**
     * Version of the server.
     */
    version?: string;
    /**
     * What keeps this member from serving.
     */
    message?: string;
    /**
     * For how long the oldest transaction that this secondary has not applied has been waiting. Rounded down to 5, 10, 30, 60, 120, 300, 600, 1800 or whole hours. Absent below 5.
     */
    lagSeconds?: number;
    /**
     * True if the member's lag exceeds `spec.replication.maxLagSeconds`. It is then out of the read Service while another secondary serves.
     */
    lagging?: boolean;
    /**
     * Stalled while the member's volume hangs, Slow while a sync takes over 100 ms, and Recovered for the rest of the hour after the member has left its group for a hang. Absent otherwise.
     */
    disk?: string;
    /**
     * Present while the member catches up outside the group, where it has no vote. The figures are sampled at most every 30 s.
     */
    catchUp?: {
      /**
       * When the catch-up began.
       */
      since: string;
      /**
       * When the last sample was taken.
       */
      time: string;
      /**
       * The number of the group's transactions that the member lacks.
       */
      missing: number;
      /**
       * The number that it lacked when the catch-up began.
       */
      missingAtStart: number;
      /**
       * Internal. The number of all transactions that the member has.
       */
      applied: number;
      /**
       * True if the catch-up has stopped, as after a restart. The other members keep their binary logs for another hour.
       */
      interrupted?: boolean;
      /**
       * The rate at which the member applied transactions between the last two samples.
       */
      appliedPerMinute?: number;
      /**
       * The rate at which the group committed transactions between the last two samples.
       */
      writtenPerMinute?: number;
    };
    /**
     * True from the start of a clone into the member until it is ONLINE. A slow catch-up causes no second clone meanwhile.
     */
    cloned?: boolean;
    /**
     * How much of its buffer pool the member has loaded since its start, in steps of 10. Absent once it is warm, and at the latest after an hour.
     */
    warmUpPercent?: number;
    /**
     * When the member's agent last ended sessions that blocked replication. An Event names them.
     */
    blockersEndedAt?: string;
    /**
     * Why the member's agent is failing. The MySQL server may still be serving.
     */
    agentFailure?: string;
    /**
     * Features that the member lacks until its pod restarts (MemorySettings, AdminInterface, DataCache) or the whole group restarts (PreemptiveGarbageCollection). ClassicHashing comes with the next rolling restart.
     */
    awaitsRestart?: string[];
    /**
     * True if clients that use up all connections can lock the operator or other members out of this member. Either its pod is from an earlier release, or port 33062 was closed when it joined. Never set before MySQL 8.0.27.
     */
    lacksAdminInterface?: boolean;
    /**
     * Internal. True if the member's server started and then exited, so its log has the cause.
     */
    crashed?: boolean;
    /**
     * Internal. When the member stopped responding, if that was during an outage. For the next 30 s, the status does not suggest declaring it lost.
     */
    silentSince?: string;
  }[];
  /**
   * The last clone of each member that could not apply a transaction.
   */
  rebuilds?: {
    /**
     * Pod name.
     */
    name: string;
    /**
     * The GTID and the error number.
     */
    cause: string;
    /**
     * When the clone was decided.
     */
    time: string;
    /**
     * The number of consecutive clones, each within two days of the previous one. The delay before the next clone grows with this count.
     */
    count: number;
    /**
     * Internal. True if the current `mysql.example.com/rebuild` annotation requested this clone.
     */
    requested?: boolean;
    /**
     * Internal. The member's server_uuid.
     */
    uuid: string;
    /**
     * Internal. When the member was last cloned before this rebuild, in milliseconds since the epoch.
     */
    clonedAt?: number;
  }[];
  /**
   * Tracks the annotations by which you consent to a possible loss of data. Each value takes effect only once.
   */
  requests?: {
    /**
     * The consent annotations that are on the Mysql now.
     */
    present: {
      /**
       * The annotation's key.
       */
      annotation: string;
      /**
       * Internal. A digest of the annotation's key and value.
       */
      id: string;
      /**
       * Only an Open request has an effect. A Done request is about to be removed. An Ignored request was used before, or was already there when the Mysql was created.
       */
      state: "Open" | "Done" | "Ignored";
      /**
       * When the operator first saw the annotation.
       */
      since: string;
    }[];
    /**
     * Internal. The ids of the last 100 requests, which cannot be used again. The volume claims keep a copy.
     */
    used: string[];
  };
  /**
   * In the states Errant and TablesDiffer, the member that the annotation `mysql.example.com/rebuild` would repair. A rebuild erases its data.
   */
  rebuildCandidate?: string;
  /**
   * Number of pods (scale subresource).
   */
  replicas?: number;
  /**
   * Label selector of the pods (scale subresource).
   */
  selector?: string;
  /**
   * The last reconciled generation of the spec; -1 before the first reconcile. An edit that wakes a sleeping Mysql counts once its users and databases are tried.
   */
  observedGeneration?: number;
  /**
   * The member chosen to bootstrap the group. Recorded by compare-and-swap before the bootstrap.
   */
  bootstrap?: {
    /**
     * Internal. Pod name.
     */
    member: string;
    /**
     * Internal. gtid_executed of the bootstrap member when it was chosen.
     */
    executed: string;
    /**
     * Internal. When the bootstrap member was chosen.
     */
    at: string;
    /**
     * Internal. The timeline that this bootstrap begins. Absent if the previous timeline continues, and once the group runs.
     */
    history?: string;
    /**
     * The member runs without Group Replication, because this Mysql was created with one member and has not grown yet.
     */
    standalone?: boolean;
    /**
     * The last attempt of a standalone member to start its group. Absent once the group runs.
     */
    growth?: {
      /**
       * Internal. The generation of the Mysql when the attempt began. A new generation ends the wait for a retry.
       */
      generation: number;
      /**
       * When the attempt began.
       */
      at: string;
      /**
       * The number of failed attempts with this generation of the spec.
       */
      failures: number;
      /**
       * Why the last attempt failed.
       */
      message?: string;
      /**
       * The earliest time of the next attempt.
       */
      retryAt?: string;
    };
    /**
     * Internal. True once this bootstrap is complete, so that the member in spec.primary may perform the next one. Set only with spec.primary.
     */
    done?: boolean;
  };
  /**
   * Internal. True during a planned start with existing data, until the group runs or the start has failed.
   */
  starting?: boolean;
  /**
   * Internal. Records a planned stop of a Mysql with spec.backup, from the start of a hibernation or sleep until the members serve again.
   */
  shutdown?: {
    /**
     * When the shutdown began.
     */
    since: string;
    /**
     * The generation of the Mysql when the shutdown began.
     */
    generation: number;
    /**
     * The GTID set with which the members stop. Absent if it is not known.
     */
    executed?: string;
  };
  /**
   * The last switchover away from a slow volume. The operator makes at most one a day.
   */
  slowDiskSwitchover?: {
    /**
     * The member whose volume was slow.
     */
    member: string;
    /**
     * When the operator decided on the switchover.
     */
    time: string;
    /**
     * True while `spec.primary` waits to return to that member.
     */
    defersPrimary?: boolean;
  };
  /**
   * Internal. When a planned change began to wait for client sessions. The message of Ready names them.
   */
  awaitingSessionsSince?: string;
  /**
   * Backup, verification and restore Jobs that cannot run; at most three.
   */
  pendingJobs?: {
    /**
     * Name of the Job.
     */
    name: string;
    /**
     * Why the Job cannot run.
     */
    message: string;
  }[];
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
      reason: string;
      /**
       * When the reconcile is due. Absent if it is due now.
       */
      time?: string;
    };
    /**
     * Properties that the StatefulSet and the pods have in a steady state. Any other value triggers a reconcile.
     */
    expected?: {
      [k: string]: string;
    };
    /**
     * For each kind of change to a pod, the time up to which this status covers it. A later change triggers a reconcile.
     */
    seenUntil?: {
      [k: string]: string;
    };
  };
  /**
   * Internal. Versions of the Secrets and other unwatched objects that were last acted on, by kind and name; empty for a missing one. The resync compares them.
   */
  observedVersions?: {
    [k: string]: string;
  };
  /**
   * Internal. The members that were last ONLINE together, with the uids of their PersistentVolumeClaims. Any half of them together hold every acknowledged write.
   */
  volumes?: {
    [k: string]: string;
  };
  /**
   * The result of spec.initSql; Skipped if the data was not new. Until there is one, see the Ready condition.
   */
  initSql?: "Completed" | "Skipped";
  /**
   * The sleep status of a Mysql with spec.sleep.
   */
  sleep?: {
    /**
     * FallingAsleep, Asleep or Waking. Absent while the Mysql is awake.
     */
    phase?: string;
    /**
     * When the current phase began.
     */
    since?: string;
    /**
     * Internal. No client has been connected for spec.sleep.afterIdle.
     */
    idle?: boolean;
    /**
     * Internal. When a wake was last requested by annotation. A request restarts the idle time, as a connection does.
     */
    wakeRequestedAt?: string;
    /**
     * What keeps the Mysql awake: up to ten users that were connected within spec.sleep.afterIdle, or other reasons.
     */
    keptAwakeBy?: string[];
  };
  /**
   * The replication status of a Mysql that was created with spec.follow.
   */
  follow?: {
    /**
     * State of the replication channel: Starting, Running or Broken. Absent after the promotion.
     */
    channel?: string;
    /**
     * How far the follower is behind its upstream, rounded down to 0, 10, 30, 60, 300, 900, 3600, 21600 or 86400.
     */
    lagSeconds?: number;
    /**
     * The follower has every transaction that the upstream had at this time. Set while the channel is not running.
     */
    caughtUpAt?: string;
    /**
     * Up to five accounts that differ from the upstream, for example in existence, password, lock or grants.
     */
    differingAccounts?: string[];
    /**
     * How a Broken channel recovers. Automatic: it resumes when the upstream is back. Manual: you must remove the cause. NewCopy: it cannot resume, and the data must be copied again.
     */
    recovery?: string;
    /**
     * The comparison with the upstream that a promotion waits for. After the promotion, it lists the differences that were accepted.
     */
    comparison?: {
      /**
       * Pending, Comparing, Equal, Different (holds the promotion), Accepted, Skipped (by an annotation), or Unsupported (the primary's pod is of an earlier release).
       */
      state: string;
      /**
       * The estimated percentage of rows compared so far, rounded down to tens.
       */
      percent?: number;
      /**
       * When the result expires and all rows are compared again.
       */
      validUntil?: string;
      /**
       * Identifies this set of differences and uncompared objects. Use it as the value of the annotation accept-differences.
       */
      id?: string;
      /**
       * How many differences there are.
       */
      differenceCount?: number;
      /**
       * The first ten differences.
       */
      differences?: {
        /**
         * table, account, setting or event.
         */
        kind: string;
        /**
         * The object's name on the upstream.
         */
        name: string;
        /**
         * What differs, or why the object could not be compared.
         */
        detail: string;
      }[];
      /**
       * How many objects could not be compared.
       */
      notComparedCount?: number;
      /**
       * The first ten objects that could not be compared. Like differences, they block the promotion.
       */
      notCompared?: {
        /**
         * table, account, setting or event.
         */
        kind: string;
        /**
         * The object's name on the upstream.
         */
        name: string;
        /**
         * What differs, or why the object could not be compared.
         */
        detail: string;
      }[];
    };
    /**
     * When the promotion was first seen.
     */
    promotedAt?: string;
  };
  /**
   * Internal. The group name of a Mysql that was created with spec.follow, so that it outlives the Secret.
   */
  groupName?: string;
  /**
   * The agent version that is rolled out to running members, without a restart, after an upgrade of the operator.
   */
  agent?: {
    /**
     * The operator's image.
     */
    image: string;
    /**
     * Internal. A digest of the agent in that image, by which the resync notices an upgrade.
     */
    build?: string;
    /**
     * Internal. When the operator first reconciled this Mysql with that image.
     */
    since: string;
    /**
     * Internal. When the reconciler process that wrote this record started. While two versions overlap, the later process wins.
     */
    operatorStartedAt: string;
  };
  /**
   * Internal. The primary's settings that matter to spec.pooler. The condition PoolerReady says whether it serves.
   */
  pooler?: {
    /**
     * The primary's max_connections.
     */
    maxConnections: number;
    /**
     * The primary's require_secure_transport.
     */
    requireSecureTransport: boolean;
  };
  /**
   * The status of the tenants. Present once the Mysql has had a MysqlDatabase.
   */
  sharing?: {
    /**
     * The number of MysqlDatabases that this Mysql admits.
     */
    databases?: number;
    /**
     * Internal. A digest of the MysqlDatabases that were last reconciled. Absent while they are being reconciled.
     */
    observed?: string;
    /**
     * A keyed digest of the desired state of the MysqlDatabases. Absent while a part of it, such as an account lock, is not applied on the members.
     */
    applied?: string;
    /**
     * The account locks, revocations and hand-overs that are not executed, and why. The Degraded condition repeats it.
     */
    waiting?: string;
  };
  /**
   * The result of the last comparison of the primary's accounts with spec.users.
   */
  accounts?: {
    /**
     * Internal. A checksum of the accounts and users that were compared. Absent while another comparison is due.
     */
    checked?: string;
    /**
     * The first 50 differences that the operator leaves alone or cannot mend yet.
     */
    findings?: {
      /**
       * The name of the user.
       */
      user: string;
      /**
       * The kind of the difference.
       */
      cause:
        | "Dropped"
        | "Locked"
        | "PasswordChanged"
        | "PasswordExpired"
        | "PasswordExpiring"
        | "Authentication"
        | "Shadowed"
        | "Revoked"
        | "LimitChanged"
        | "RepairWaits"
        | "TableMissing";
      /**
       * The difference and how to restore access.
       */
      message: string;
    }[];
    /**
     * The users beside whose account there is one for other addresses than the operator's.
     */
    otherHosts?: {
      /**
       * The name of the user.
       */
      user: string;
      /**
       * The other accounts and the clients that get them.
       */
      message: string;
    }[];
    /**
     * The number of further findings.
     */
    omitted?: number;
    /**
     * The password that expires first. Absent if none has a lifetime.
     */
    nextExpiry?: {
      /**
       * The name of the user.
       */
      user: string;
      /**
       * When the password expires.
       */
      time: string;
      /**
       * When the status begins to warn that it expires.
       */
      warningTime?: string;
    };
  };
  /**
   * Internal. The id of the drop request of each entry with `ensure: absent`. The id is empty, and nothing is dropped, if the entry is older than the data or the Mysql object.
   */
  drops?: {
    [k: string]: string;
  };
  /**
   * Internal. The current and the withdrawn drop requests of spec.databases. A withdrawn request drops nothing if it comes back.
   */
  dropRequests?: {
    /**
     * The name of the database.
     */
    database: string;
    /**
     * The id that the request had.
     */
    confirmDrop?: string;
    /**
     * True once the request has left the spec.
     */
    withdrawn?: boolean;
  }[];
  /**
   * Internal. True with spec.networkPolicy, and until its policies are deleted.
   */
  networkPolicy?: boolean;
  /**
   * Who moves the role labels, and with them the Services, after a failover. Absent with fewer than two members.
   */
  routing?: {
    /**
     * Member: the elected primary moves the labels, even while Knative is down. Function: a failover may need the reconciler.
     */
    mode: string;
    /**
     * Why the mode is Function.
     */
    message?: string;
  };
  /**
   * The StorageClass that the volumes got by default. You can write it into spec.storage.storageClassName.
   */
  defaultStorageClassName?: string;
  /**
   * Usage and expansion of the members' volumes.
   */
  storage?: {
    /**
     * Capacity of the largest volume, if that exceeds spec.storage.size.
     */
    size?: string;
    /**
     * Last known usage, rounded down to steps of 5%. A decrease shows after five minutes.
     */
    members?: {
      /**
       * Pod name.
       */
      name: string;
      /**
       * How full the member's volume is.
       */
      usedPercent: number;
      /**
       * The share of the member's volume that binary logs take.
       */
      binlogPercent: number;
      /**
       * Why binary logs are kept although the volume is nearly full.
       */
      message?: string;
    }[];
    /**
     * When a pending expansion was first seen.
     */
    expandingSince?: string;
    /**
     * A volume is nearly full or its expansion has failed, and what to do.
     */
    warning?: string;
  };
  /**
   * Server settings that can lose writes, and their possible effects on the members and backups.
   */
  settings?: {
    /**
     * The unsafe settings that each member last reported.
     */
    unsafe?: {
      /**
       * Pod name. Absent for an entry of spec.config that no member has reported.
       */
      member?: string;
      /**
       * The variable or option.
       */
      name: string;
      /**
       * The setting's value, truncated if it is long.
       */
      value: string;
      /**
       * True if the value comes from SET PERSIST.
       */
      persisted?: boolean;
    }[];
    /**
     * The setting that may have kept writes from reaching other members. It stays here until you accept that risk.
     */
    membersMayDiffer?: string;
    /**
     * A restore of a backup from before this time may lack writes.
     */
    unloggedUntil?: string;
  };
  /**
   * Members whose mysqld has ended without a shutdown. An entry outlives its pod.
   */
  crashes?: {
    /**
     * Pod name.
     */
    name: string;
    /**
     * How often the member has crashed.
     */
    count: number;
    /**
     * When the member last crashed, or restarted after that crash.
     */
    lastTime: string;
    /**
     * OOMKilled, or Crashed for another or an unknown cause.
     */
    lastReason: string;
  }[];
  /**
   * Evidence of writes that bypassed the binary log, and the result of comparing the members.
   */
  unloggedWrites?: {
    /**
     * The indicators of unlogged writes that no comparison has cleared. A single member keeps them until it has others to compare with.
     */
    signs?: {
      /**
       * Pod name.
       */
      member?: string;
      /**
       * The kind of indicator: set, setSession, session, import, uncounted, converted, definitions, skipped, filtered or returned.
       */
      sign: string;
    }[];
    /**
     * Internal. The last occurrence of each indicator of unlogged writes, so that it is counted only once.
     */
    marks?: {
      /**
       * Pod name.
       */
      member: string;
      /**
       * The kind of indicator, as in status.unloggedWrites.signs.
       */
      sign: string;
      /**
       * A value that changes when the indicator occurs again.
       */
      mark: string;
    }[];
    /**
     * Members on which a session has sql_log_bin off.
     */
    openOn?: string[];
    /**
     * Internal. The version of the evidence. It increases with each new indicator and when a session with sql_log_bin off ends, which invalidates earlier comparisons.
     */
    round?: number;
    /**
     * The latest series of recurring indicators of unlogged writes.
     */
    series?: {
      /**
       * Internal. The number of indicators in the series. Those within one minute count as one.
       */
      count: number;
      /**
       * Internal. When the last indicator was counted.
       */
      lastAt: string;
      /**
       * While indicators keep recurring, the next comparison and backup wait until this time. Each further indicator postpones it.
       */
      deferredUntil?: string;
    };
    /**
     * Internal. The request for an agent to compare the members.
     */
    request?: string;
    /**
     * Members whose rows differ.
     */
    differences?: {
      /**
       * Pod name.
       */
      name: string;
      /**
       * The primary with which the member was compared.
       */
      from: string;
      /**
       * The first tables that differ.
       */
      tables: string;
      /**
       * Internal. The member's server_uuid. A new volume invalidates the entry.
       */
      uuid: string;
      /**
       * Internal. When the member was last cloned, in milliseconds since the epoch. A later clone invalidates the entry.
       */
      clonedAt?: number;
    }[];
    /**
     * Members that were scaled away during the last comparison and have a volume. They are compared when they return.
     */
    leftOut?: string[];
    /**
     * A backup from before this time may lack the unlogged writes.
     */
    backupAfter?: string;
  };
  /**
   * The results of the standing comparison of the members' rows.
   */
  rowComparison?: {
    /**
     * All tables were found equal on all members, with the writes up to this time. It advances only after writes, at most every ten minutes and at least with the hourly reconcile.
     */
    equalUntil?: string;
    /**
     * Why a table, or all of them, could not be compared in several attempts or within 24 hours.
     */
    notCompared?: string;
    /**
     * Members whose rows differ.
     */
    differences?: {
      /**
       * Pod name.
       */
      name: string;
      /**
       * The primary with which the member was compared.
       */
      from: string;
      /**
       * The first tables that differ, each with a column if one is known.
       */
      tables: string;
      /**
       * Internal. All tables that differ, if they are at most five.
       */
      names?: string[];
      /**
       * Internal. Up to when those tables were equal, in milliseconds since the epoch.
       */
      differsAfter?: number;
      /**
       * Internal. The member's server_uuid. A new volume invalidates the entry.
       */
      uuid: string;
      /**
       * Internal. When the member was last cloned, in milliseconds since the epoch. A later clone invalidates the entry.
       */
      clonedAt?: number;
    }[];
    /**
     * The periods in which a secondary had other rows or could not apply a transaction, oldest first. A restore to a time between `since` and `exactFrom` may fail or have other rows. An entry stays for seven days, and while the recovery window includes it.
     */
    divergences?: {
      /**
       * The last time at which the members were known to be equal. Absent if they never were.
       */
      since?: string;
      /**
       * When the operator learned of it.
       */
      foundAt: string;
      /**
       * When no member differed or was stopped any more.
       */
      repairedAt?: string;
      /**
       * The time of the first backup after the repair.
       */
      exactFrom?: string;
      /**
       * Up to ten tables, or the number of an error that names no table.
       */
      causes: string[];
      /**
       * True for the third divergence with one cause within seven days, or the tenth with any. It starts no backup, and no clone of a working member.
       */
      repeats?: boolean;
      /**
       * Internal. The affected members of the last divergence.
       */
      members?: {
        /**
         * Pod name.
         */
        name: string;
        /**
         * Internal. The member's server_uuid.
         */
        uuid: string;
        /**
         * Internal. When the member was last cloned, in milliseconds since the epoch.
         */
        clonedAt?: number;
        /**
         * The transaction that the member could not apply.
         */
        gtid?: string;
      }[];
    }[];
  };
  /**
   * The kind of foreign keys that the members run with. Set from MySQL 9.6 on.
   */
  foreignKeys?: {
    /**
     * InnoDB with innodb_native_foreign_keys on, SQL with it off, or Mixed while the members differ.
     */
    handledBy: string;
    /**
     * Up to five tables that have a foreign key of the SQL layer.
     */
    childTables?: string[];
  };
  /**
   * Up to ten columns, indexes and checks that use MD5() or SHA1(). While there are any, an upgrade to MySQL 9.6 or later is refused. Set from MySQL 8.4 on.
   */
  classicHashingUses?: string[];
  /**
   * The last comparison of the members' tables, for as long as they differ.
   */
  differingTables?: {
    /**
     * Pod name.
     */
    name: string;
    /**
     * A digest that is equal on members with the same tables and columns.
     */
    digest: string;
    /**
     * How many tables the member has in the databases that differ.
     */
    tables: string;
    /**
     * Internal. The member's server_uuid. A new volume invalidates the entry.
     */
    uuid: string;
    /**
     * Internal. When the member was last cloned, in milliseconds since the epoch. A later clone invalidates the entry.
     */
    clonedAt?: number;
  }[];
  /**
   * The certificate that the members present.
   */
  tls?: {
    /**
     * When the certificate expires.
     */
    notAfter?: string;
    /**
     * What is wrong with the certificate or with spec.tlsSecret, and what to do.
     */
    warning?: string;
  };
  /**
   * Backup status. The full list of backups is in the bucket.
   */
  backup?: {
    /**
     * Start of the recovery window.
     */
    firstRecoverabilityPoint?: string;
    /**
     * Start of the gapless binlog archive that point-in-time recovery uses.
     */
    continuousSince?: string;
    /**
     * Time of the last archived commit. Updated at most every ten minutes.
     */
    lastRecoverabilityPoint?: string;
    /**
     * The newest successful backup.
     */
    lastSuccessfulBackup?: {
      /**
       * The backup's name in the bucket.
       */
      name: string;
      /**
       * The backup contains no write later than this time.
       */
      time: string;
      /**
       * Size in the bucket.
       */
      bytes: number;
      /**
       * How long the backup took.
       */
      seconds: number;
      /**
       * The MySQL version of the backed-up server.
       */
      version?: string;
      /**
       * Size once restored.
       */
      dataBytes?: number;
      /**
       * The GTID set of the backup. Absent if the set is very long.
       */
      gtidExecuted?: string;
      /**
       * Internal. A digest of the object store and the encryption Secret that the Job used.
       */
      place?: string;
      /**
       * Internal. A digest of the time zone and other settings with which the binary log is replayed after this backup.
       */
      settings?: string;
      /**
       * How many tables were backed up without their rows, because they are not InnoDB.
       */
      tablesLeftOut?: number;
      /**
       * A non-fatal error such as a failure to delete old backups.
       */
      warning?: string;
    };
    /**
     * Internal. The primary's time zone, and its other settings that the binary log does not carry. A backup follows each change.
     */
    settings?: {
      /**
       * A digest of the primary's replay settings.
       */
      digest: string;
      /**
       * When the last change was noticed.
       */
      changedAt?: string;
    };
    /**
     * The last failed backup.
     */
    lastFailedBackup?: {
      /**
       * When the run ended.
       */
      time: string;
      /**
       * Machine-readable reason.
       */
      reason: string;
      /**
       * Human-readable message.
       */
      message: string;
      /**
       * Internal. A digest of the object store and the encryption Secret that the Job used.
       */
      place?: string;
    };
    /**
     * The last backup that passed verification.
     */
    lastVerified?: {
      /**
       * The backup's name in the bucket.
       */
      name: string;
      /**
       * Time of the verification.
       */
      time: string;
      /**
       * Internal. A digest of the object store and the encryption Secret that the Job used.
       */
      place?: string;
    };
    /**
     * How long the Job of a restore to the latest point would take. Updated when that changes by a tenth.
     */
    restoreEstimate?: {
      /**
       * The time to download the last backup and to replay the binary log since.
       */
      seconds: number;
      /**
       * Whether a verification has measured the rates.
       */
      basis: "Verification" | "Assumed";
      /**
       * Why spec.backup.recoveryTimeObjective is not kept.
       */
      warning?: string;
    };
    /**
     * Internal. What the last verification has restored, and how long that took. The log is of the last one that had enough.
     */
    restoreTiming?: {
      /**
       * The size of the backup's data.
       */
      dataBytes: number;
      /**
       * The time of their download.
       */
      dataMillis: number;
      /**
       * The size of the binary log.
       */
      logBytes: number;
      /**
       * The number of its transactions.
       */
      logTransactions: number;
      /**
       * The time of its download and replay.
       */
      logMillis: number;
      /**
       * The time to start the server and to check the tables.
       */
      otherMillis: number;
    };
    /**
     * The last failed backup verification.
     */
    lastFailedVerification?: {
      /**
       * When the run ended.
       */
      time: string;
      /**
       * Machine-readable reason.
       */
      reason: string;
      /**
       * Human-readable message.
       */
      message: string;
      /**
       * Internal. A digest of the object store and the encryption Secret that the Job used.
       */
      place?: string;
    };
    /**
     * The last verification whose restore was equal to the live data.
     */
    lastCompared?: {
      /**
       * The backup that was restored.
       */
      name: string;
      /**
       * Time of the checksums of the live data.
       */
      time: string;
      /**
       * How many tables were equal.
       */
      tables: number;
      /**
       * How many tables were left out because they are not InnoDB, such as MEMORY tables.
       */
      leftOut: number;
    };
    /**
     * Set if the latest verification restored the backup, but could not compare it with the live data.
     */
    notCompared?: {
      /**
       * When the verification ended.
       */
      time: string;
      /**
       * Why the rows could not be compared.
       */
      message: string;
    };
    /**
     * Set if a restored backup differed from the live data, until a later comparison finds them equal.
     */
    difference?: {
      /**
       * Time of the first checksums that differed.
       */
      since: string;
      /**
       * Time of the latest checksums that differed.
       */
      time: string;
      /**
       * The backup that was restored.
       */
      backup: string;
      /**
       * How many tables differed.
       */
      count: number;
      /**
       * The first tables that differed. The Job's log lists all of them.
       */
      tables: string[];
      /**
       * Internal. The last backup that was verified automatically because of this difference.
       */
      rechecked?: string;
      /**
       * Internal. A digest of the object store and the encryption Secret that the Job used.
       */
      place?: string;
    };
    /**
     * Internal. Runs that ended later are not in this status yet.
     */
    seenUntil?: string;
    /**
     * Deadline for the next successful backup.
     */
    due?: string;
    /**
     * When binlog archiving was first seen to be behind.
     */
    behindSince?: string;
  };
  /**
   * Service Binding reference.
   */
  binding?: {
    /**
     * The Secret of the first user in spec.users.
     */
    name: string;
  };
  /**
   * Ready, Available (accepts writes), Progressing, Degraded, Protected (backups are current), PoolerReady with spec.pooler and, only while true, WritesRejected and SingleCopy. The reason of Ready is the cluster's state.
   */
  conditions?: {
    /**
     * Ready, Available, Progressing, Degraded, Protected, PoolerReady, WritesRejected or SingleCopy.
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
