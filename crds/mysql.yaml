apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: mysqls.example.com
  labels:
    app.kubernetes.io/name: mysql-operator
spec:
  group: example.com
  scope: Namespaced
  names:
    kind: Mysql
    listKind: MysqlList
    plural: mysqls
    singular: mysql
    categories: [all]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
        scale:
          specReplicasPath: .spec.size
          statusReplicasPath: .status.replicas
          labelSelectorPath: .status.selector
      additionalPrinterColumns:
        - { name: Size, type: integer, jsonPath: .spec.size, description: Desired number of members }
        - {
            name: Ready,
            type: string,
            jsonPath: '.status.conditions[?(@.type=="Ready")].status',
            description: Whether the cluster matches its spec,
          }
        - { name: Primary, type: string, jsonPath: .status.primary, description: The writable member }
        - {
            name: State,
            type: string,
            jsonPath: '.status.conditions[?(@.type=="Ready")].reason',
            description: What the cluster is doing or waiting for,
          }
        - {
            name: Protected,
            type: string,
            jsonPath: '.status.conditions[?(@.type=="Protected")].status',
            description: Whether its backups are current,
          }
        - { name: Secret, type: string, jsonPath: .status.binding.name, description: Connection Secret of the first user }
        - {
            name: Change,
            type: string,
            jsonPath: '.status.conditions[?(@.reason=="Refused")].reason',
            description: Refused while a change is not applied; the message of Ready says which one,
          }
        - { name: Image, type: string, jsonPath: .spec.image, priority: 1, description: Desired image }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
      schema:
        openAPIV3Schema:
          type: object
          description: >-
            A highly available MySQL cluster (single-primary Group Replication) with automatic failover, backups and point-in-time
            recovery.
          required: [spec]
          x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 40
              message: "metadata.name may have at most 40 characters: pods, Services and volumes get longer names made from it"
            - rule: self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')
              message: 'metadata.name must be a DNS-1035 label: lower-case letters, digits and "-", beginning with a letter, ending with a letter or digit (Services are named after it)'
            # a larger size that was refused, for example by a StorageClass without expansion, may be taken back: nothing else helps then
            - rule: >-
                !isQuantity(string(self.spec.storage.size)) ||
                quantity(string(self.spec.storage.size)).compareTo(quantity(string(oldSelf.spec.storage.size))) >= 0 ||
                (has(self.status) && has(self.status.conditions) &&
                self.status.conditions.exists(one, one.type == 'Degraded' && one.reason == 'Refused'))
              message: "spec.storage.size may not shrink: a volume can only grow"
            # The "?" stands for an unknown class, because the empty name means no class.
            - rule: >-
                self.spec.storage.?storageClassName.orValue(self.?status.?defaultStorageClassName.orValue('?')) in
                [oldSelf.spec.storage.?storageClassName.orValue(self.?status.?defaultStorageClassName.orValue('?'))]
              message: "spec.storage.storageClassName cannot be changed: volumes do not move between classes"
            # This rule compares the fields that choose the data, with their defaults filled in. A rule cannot read metadata.namespace.
            - rule: >-
                !has(self.spec.restore) || !has(self.status) || !has(self.status.bootstrap) || has(oldSelf.spec.restore) &&
                [[self.spec.restore, oldSelf.spec.restore].map(one, [
                one.?name.orValue(self.metadata.name), one.?__namespace__.orValue(''), one.?backup.orValue(''),
                one.?targetTime.orValue(''), one.?beforeGtid.orValue(''), string(one.?allowMissingRows.orValue(false)),
                one.?skipGtids.orValue(''),
                one.?server.?host.orValue(''), string(one.?server.?port.orValue(0)),
                has(one.store) ? one.store.bucket : self.spec.?backup.?store.?bucket.orValue(''),
                has(one.store) ? one.store.?prefix.orValue('') : self.spec.?backup.?store.?prefix.orValue(''),
                has(one.store) ? one.store.?endpoint.orValue('') : self.spec.?backup.?store.?endpoint.orValue('')
                ])].all(both, both[0] in [both[1]])
              message: >-
                spec.restore is for a Mysql without data, and this one has some. Create another Mysql with it, look at its data, then move your
                clients there
            - rule: "!has(self.spec.follow) || !has(self.spec.restore)"
              message: "spec.follow and spec.restore both bring the first data: remove one"
            - rule: "!has(self.spec.follow) || has(oldSelf.spec.follow) || !has(self.status) || !has(self.status.bootstrap)"
              message: "spec.follow is for a new Mysql, and this one has data: create another Mysql with it"
            - rule: >-
                has(self.spec.follow) || !has(oldSelf.spec.follow) || !has(self.status) || !has(self.status.bootstrap) ||
                !has(self.status.follow) || has(self.status.follow.promotedAt)
              message: "spec.follow may be removed only after the promotion: set spec.follow.promote to true first"
            - rule: "!has(self.spec.tlsSecret) || self.spec.tlsSecret != self.metadata.name + '-certificate'"
              message: "spec.tlsSecret may not be NAME-certificate, as the operator keeps its own copy there: give your Secret another name"
          properties:
            apiVersion:
              type: string
              description: example.com/v1alpha1
            kind:
              type: string
              description: Mysql
            metadata:
              type: object
            # A new rule for a released field must accept what oldSelf has: before Kubernetes 1.33, a stored spec that breaks a rule blocks status writes
            spec:
              type: object
              description: Desired state of the cluster.
              required: [size, image]
              properties:
                size:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 9
                  description: >-
                    Number of members, 0 to 9 (the most that Group Replication allows). 3 survives the loss of one member, 5 of two.
                    An even number survives no more than the odd one below it. 0 hibernates: no pods, all data kept.
                image:
                  type: string
                  maxLength: 1024
                  minLength: 1
                  description: >-
                    Image with mysqld, mysql, bash and coreutils, for example mysql:9.7. A change starts a rolling update, with the primary
                    last.
                storage:
                  type: object
                  description: The volume of each member.
                  default: {}
                  properties:
                    size:
                      x-kubernetes-int-or-string: true
                      default: 10Gi
                      description: >-
                        Size of each member's volume. It can grow if the StorageClass allows expansion. It can be lowered only to revert a
                        rejected expansion.
                      anyOf: [{ type: integer }, { type: string }]
                      maxLength: 64
                      pattern: '^[0-9]+(\.[0-9]+)?(Ki|Mi|Gi|Ti|Pi|k|M|G|T|P)?$'
                      # This rule only adds the right spelling to an error of the pattern, which every stored size has passed.
                      x-kubernetes-validations: &volumeUnit
                        - rule: type(self) == int || isQuantity(self) && !self.endsWith('m')
                          message: "memory and storage need a unit as in 512Mi or 2Gi, and m means thousandths of a byte"
                          messageExpression: >-
                            [self.upperAscii().find('^[0-9.]+ ?[KMGT]').replace(' ', '')].map(meant,
                            ((self.endsWith('m') ? 'the size is in m, which means thousandths of a byte' : 'the size is not a quantity') +
                            ': write SIZEi').replace('SIZE', meant == '' ? 'a size such as 2G' : meant))[0]
                    maxSize:
                      x-kubernetes-int-or-string: true
                      description: >-
                        Lets the volumes grow by half whenever one is 80% full, up to this size. The StorageClass must allow expansion. When
                        absent, they do not grow by themselves.
                      anyOf: [{ type: integer }, { type: string }]
                      maxLength: 64
                      pattern: '^[0-9]+(\.[0-9]+)?(Ki|Mi|Gi|Ti|Pi|k|M|G|T|P)?$'
                      x-kubernetes-validations: *volumeUnit
                    binlogPercent:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 80
                      description: >-
                        Share of each volume for binary logs; the oldest beyond it are purged. When absent it is 25, unless you set a retention
                        such as binlog_expire_logs_seconds.
                    storageClassName:
                      type: string
                      maxLength: 253
                      description: StorageClass of the volumes; the cluster's default when absent. The class cannot be changed later.
                    whenDeleted:
                      type: string
                      enum: [Retain, Delete]
                      default: Retain
                      description: >-
                        What happens to volumes and passwords when this Mysql is deleted. Retain keeps them: a Mysql created again under the
                        same name starts with the old data. Delete removes them.
                resources:
                  type: object
                  description: CPU and memory of each member, shared by its server and its agent. MySQL's buffers are sized from the memory limit.
                  properties:
                    requests: &quantities
                      type: object
                      maxProperties: 100
                      description: Amounts by resource name (cpu, memory).
                      additionalProperties:
                        x-kubernetes-int-or-string: true
                        anyOf: [{ type: integer }, { type: string }]
                        maxLength: 64
                      # A stored amount passes, so that it blocks no other write. Kubernetes 1.29 ignores optionalOldSelf, and checks only
                      # edits. Older versions estimate a rule's cost for amounts of 3 MB, hence the fixed names, and `in` instead of `==`.
                      # A long amount in m is how Kubernetes prints a fraction such as 1.2Gi. The reconciler checks the rest.
                      x-kubernetes-validations:
                        - optionalOldSelf: true
                          rule: >-
                            ['memory', 'ephemeral-storage', 'hugepages-2Mi', 'hugepages-1Gi'].all(name,
                            !(name in self) || type(self[name]) == int || self[name] in [oldSelf[?name].orValue(0)] ||
                            isQuantity(self[name]) && !(self[name].endsWith('m') && size(self[name]) <= 10))
                          message: "memory and storage need a unit as in 512Mi or 2Gi, and m means thousandths of a byte"
                          messageExpression: >-
                            [['memory', 'ephemeral-storage'].filter(name,
                            name in self && type(self[name]) != int &&
                            (!isQuantity(self[name]) || self[name].endsWith('m') && size(self[name]) <= 10))[0]].map(name,
                            [self[name].upperAscii().find('^[0-9.]+ ?[KMGT]').replace(' ', '')].map(meant,
                            ((name == 'memory' ? 'memory' : 'ephemeral-storage') +
                            (self[name].endsWith('m') ? ' is in m, which means thousandths of a byte' : ' is not a quantity') +
                            ': write SIZEi').replace('SIZE', meant == '' ? 'a size such as 2G' : meant))[0])[0]
                        - optionalOldSelf: true
                          rule: >-
                            !('cpu' in self) || type(self['cpu']) == int || self['cpu'] in [oldSelf[?'cpu'].orValue(0)] ||
                            isQuantity(self['cpu']) && !self['cpu'].endsWith('i') && !self['cpu'].endsWith('M') && !self['cpu'].endsWith('G')
                          message: "cpu is a number of cores or thousandths of a core: write it as in 2 or 500m"
                    limits: *quantities
                components:
                  type: array
                  description: >-
                    The MySQL components of every member, without the prefix component_, for example query_attributes. A change takes a
                    rolling update. If this is set, members uninstall all others when they start. classic_hashing, which has MD5() and SHA1()
                    from MySQL 9.6 on, need not be listed.
                  maxItems: 32
                  items: { type: string, maxLength: 64, pattern: "^[a-z0-9_]+$" }
                config:
                  type: object
                  description: >-
                    mysqld options as in my.cnf, for example max_connections: 500. Values are strings, numbers or booleans; write true for an
                    option without a value. Dynamic variables change without a restart, others by a rolling update. Reserved and unknown
                    variables are named in the Ready condition.
                  maxProperties: 200
                  # no type covers all scalars, and validation rules see only typed fields: hence these four
                  x-kubernetes-preserve-unknown-fields: true
                  properties:
                    innodb_data_file_path: &fixed
                      x-kubernetes-int-or-string: true
                      anyOf: [{ type: integer }, { type: string }]
                      maxLength: 4096
                      description: This mysqld option is fixed when the data directory is initialized.
                    innodb_page_size: *fixed
                    innodb_undo_tablespaces: *fixed
                    lower_case_table_names: *fixed
                credentialsSecret:
                  type: string
                  maxLength: 253
                  description: >-
                    Name of a Secret of yours with the key root-password; it is used for root instead of a generated one. The other
                    accounts stay in the operator's own Secret.
                tlsSecret:
                  type: string
                  maxLength: 253
                  description: >-
                    Secret with tls.crt, tls.key and ca.crt, as cert-manager writes it. The members present this certificate. By default the
                    operator issues one. In both cases the CA is under ca.crt in the Secret NAME-certificate.
                certificate:
                  type: object
                  description: Further names in the certificate that the operator issues. A change restarts no member.
                  properties:
                    dnsNames:
                      type: array
                      maxItems: 100
                      description: For example db.example.com or *.example.com.
                      items:
                        type: string
                        maxLength: 253
                        pattern: '^([*][.])?[A-Za-z0-9]([-A-Za-z0-9.]*[A-Za-z0-9])?$'
                    ipAddresses:
                      type: array
                      maxItems: 100
                      description: IPv4 or IPv6 addresses.
                      items: { type: string, maxLength: 45 }
                services:
                  type: object
                  description: Exposes the Services beyond the Kubernetes cluster.
                  properties:
                    primary: &service
                      type: object
                      description: Settings of the Service NAME, which routes to the primary.
                      properties:
                        type: { type: string, enum: [ClusterIP, NodePort, LoadBalancer], description: "The Service type. Default: ClusterIP." }
                        labels: &labels
                          type: object
                          description: Additional labels.
                          maxProperties: 200
                          additionalProperties: { type: string, maxLength: 63 }
                        annotations: &annotations
                          type: object
                          description: Additional annotations.
                          maxProperties: 200
                          additionalProperties: { type: string, maxLength: 65536 }
                        loadBalancerSourceRanges:
                          type: array
                          maxItems: 1000
                          description: The only clients that the load balancer admits, as CIDR ranges.
                          items: { type: string, maxLength: 49, pattern: '^[0-9A-Fa-f:.]+/[0-9]{1,3}$' }
                        loadBalancerClass: { type: string, maxLength: 317, description: "The load balancer implementation, as in a Service." }
                        externalTrafficPolicy: { type: string, enum: [Cluster, Local], description: "How external traffic is routed to nodes, as in a Service." }
                        nodePort: { type: integer, format: int32, minimum: 1, maximum: 65535, description: "The port on each node, as in a Service." }
                      x-kubernetes-validations:
                        - rule: "!(has(self.loadBalancerSourceRanges) || has(self.loadBalancerClass)) || (has(self.type) && self.type == 'LoadBalancer')"
                          message: "loadBalancerSourceRanges and loadBalancerClass need type: LoadBalancer"
                        - rule: "!(has(self.externalTrafficPolicy) || has(self.nodePort)) || (has(self.type) && self.type != 'ClusterIP')"
                          message: "externalTrafficPolicy and nodePort need type: NodePort or LoadBalancer"
                    read: { <<: *service, description: "Settings of the Service NAME-read, which serves reads." }
                commonMetadata:
                  type: object
                  description: >-
                    Labels and annotations for all objects of this Mysql and its volume claims. Pods take theirs from podTemplate, so a change
                    restarts no member.
                  properties:
                    labels: *labels
                    annotations: *annotations
                agent:
                  type: object
                  description: The member agent, a container beside each server. A change starts a rolling update.
                  properties:
                    resources:
                      type: object
                      description: >-
                        Resources of the agent's container, in addition to spec.resources. By default the agent takes 64Mi and a tenth of
                        the CPU, at most 200m, out of spec.resources.
                      properties:
                        requests: *quantities
                        limits: *quantities
                metrics:
                  type: object
                  description: >-
                    Adds mysqld_exporter to each member, on the port metrics (9104), with an account of its own. `metrics: {}` is enough. A
                    change starts a rolling update.
                  properties:
                    image: { type: string, minLength: 1, maxLength: 1024, description: "mysqld_exporter 0.15 or later. Default: the installer's choice." }
                    args:
                      type: array
                      maxItems: 100
                      description: Further arguments, for example --collect.perf_schema.eventsstatements.
                      items: { type: string, maxLength: 4096 }
                    resources:
                      type: object
                      description: Resources of the exporter's container. By default it may use 64Mi.
                      properties:
                        requests: *quantities
                        limits: *quantities
                pooler:
                  type: object
                  description: >-
                    Adds a connection pooler behind the Service NAME-pooler, where many clients share a few connections to the primary. `pooler: {}` is
                    enough. A change restarts no member.
                  properties:
                    image: { type: string, minLength: 1, maxLength: 1024, description: "Unused: the pooler runs in the operator's image." }
                    replicas: { type: integer, format: int32, minimum: 1, maximum: 16, description: 'Number of pods. Default: 2.' }
                    maxServerConnections:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 60000
                      description: "Connections to the primary, divided among the pods. At most 80% of its max_connections. Default: 40%."
                    resources:
                      type: object
                      description: >-
                        Resources of each pooler pod. By default it requests 100m and 96Mi, and may use 512Mi. A memory limit below 128Mi is
                        raised to 128Mi.
                      properties:
                        requests: *quantities
                        limits: *quantities
                    service: { <<: *service, description: Settings of the Service NAME-pooler. }
                    podTemplate:
                      type: object
                      description: Metadata and scheduling of the pooler's pods.
                      properties:
                        labels: { <<: *labels, description: Merged over spec.podTemplate.labels. }
                        annotations: *annotations
                        nodeSelector: { <<: *labels, description: Node selector of the pooler's pods. Defaults to that of the members. }
                        affinity: { type: object, x-kubernetes-preserve-unknown-fields: true, description: Affinity of the pooler's pods. Defaults to the node affinity of the members. }
                        tolerations: &openList
                          type: array
                          maxItems: 1000
                          description: Tolerations of the pooler's pods. Defaults to those of the members.
                          items: { type: object, x-kubernetes-preserve-unknown-fields: true }
                        topologySpreadConstraints: { <<: *openList, description: Topology spread constraints of the pooler's pods. By default they spread over nodes where possible. }
                        priorityClassName: { type: string, maxLength: 253, description: Priority class of the pooler's pods. Defaults to that of the members. }
                        securityContext: { type: object, x-kubernetes-preserve-unknown-fields: true, description: Security context of the pooler's pods. Defaults to that of the members. }
                        terminationGracePeriodSeconds:
                          type: integer
                          format: int32
                          minimum: 1
                          maximum: 86400
                          description: 'How long a pod that is replaced waits for its clients to disconnect. Default: 300.'
                sleep:
                  type: object
                  description: >-
                    Stops the members while no client uses them. The next connection starts them, and is held meanwhile. Adding or removing it starts
                    a rolling update.
                  required: [afterIdle]
                  properties:
                    afterIdle:
                      type: string
                      maxLength: 10
                      description: How long all members must be without client connections before the Mysql falls asleep.
                      x-kubernetes-validations:
                        - rule: self.matches('^([0-9]+h)?([0-9]+m)?$') && self.matches('[1-9]')
                          message: "afterIdle is in hours and minutes, at least 1m, for example 30m, 6h or 1h30m"
                    ignoreUsers:
                      type: array
                      maxItems: 100
                      description: >-
                        Users whose connections do not keep the Mysql awake, such as a monitoring account. The operator's own accounts are
                        always ignored.
                      items:
                        type: string
                        minLength: 1
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: "!self.matches('@.?(%|localhost).?$')"
                            message: "name the user without its host, for example monitor"
                paused:
                  type: boolean
                  default: false
                  description: Pauses reconciliation. The status is still updated.
                primary:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 8
                  description: Ordinal of the member that should be the primary. A change is a planned switchover.
                replication:
                  type: object
                  description: How far secondaries may fall behind, and how long a volume may hang. A change restarts nothing.
                  properties:
                    maxLagSeconds:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 86400
                      description: >-
                        The maximum replica lag. A secondary that exceeds it leaves the read Service if another secondary can serve, and the
                        Mysql is Degraded. 0 means no limit. Default: 60.
                    applierGracePeriodSeconds:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 86400
                      description: 'How long sessions on a secondary or a follower may hold up a replicated transaction with their locks. Then they are ended. On a newly elected primary they are ended at once. Default: 30.'
                    diskTimeoutSeconds:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 86400
                      x-kubernetes-validations:
                        - rule: self == 0 || self >= 5
                          message: "a busy volume can take seconds for a write: use at least 5, or 0 to keep such a member in its group"
                      description: >-
                        How long a member's volume may hang while those of all other members work. Its server is then killed, so that the
                        group goes on without it. A primary whose volume alone is slow hands over after this time, or 20 s if that is longer. 0
                        turns both off, and lets a slow secondary throttle the primary. Default: 15.
                rowComparison:
                  type: object
                  description: >-
                    The standing comparison of the members' rows. In a group, it compares the tables that were written, without row locks. A
                    change restarts nothing.
                  properties:
                    timePercent:
                      type: integer
                      format: int32
                      minimum: 0
                      maximum: 100
                      description: 'The share of the time in which one session on each member reads for the comparison. 0 turns it off. Default: 5.'
                    acceptedTables:
                      type: array
                      maxItems: 100
                      description: >-
                        Tables that may differ between the members, each as `database.table`. They are not compared, so a failover or a restore
                        may change their rows. Backups are then taken from the primary.
                      items:
                        type: string
                        maxLength: 270
                        pattern: '^.+\..+$'
                transactionGracePeriodSeconds:
                  type: integer
                  format: int32
                  minimum: 0
                  maximum: 86400
                  description: >-
                    How old a transaction, statement or table lock may get while it delays a planned change of the primary. Its session is
                    then ended. Other sessions keep writing meanwhile, and DDL that has begun by then may finish. A terminating pod waits 30
                    s at most. Default: 30.
                databases:
                  type: array
                  maxItems: 500
                  description: Databases to create. Removing an entry does not drop the database.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    type: object
                    required: [name]
                    properties:
                      name: &database
                        type: string
                        minLength: 1
                        maxLength: 64
                        description: Database name.
                        x-kubernetes-validations:
                          - rule: self.matches('^[A-Za-z0-9_$-]+$')
                            message: 'a database has a name of letters, digits, "_", "-" and "$"'
                          - rule: "!(self.lowerAscii() in ['mysql', 'sys', 'information_schema', 'performance_schema'])"
                            message: "mysql, sys, information_schema and performance_schema belong to the server"
                      characterSet: { type: string, maxLength: 64, pattern: '^[a-z0-9]+$', description: "Character set of new tables, for example utf8mb4. Defaults to that of the server." }
                      collation: { type: string, maxLength: 64, pattern: '^[a-z0-9_]+$', description: "Collation of new tables, for example utf8mb4_0900_ai_ci. Defaults to that of the character set." }
                      ensure: &ensure
                        type: string
                        enum: [present, absent]
                        default: present
                        description: >-
                          The value absent drops the database and everything in it. The database is kept while a user in spec.users still
                          names it.
                      confirmDrop: { type: string, maxLength: 64, description: "With `ensure: absent`, the id of the database to drop. The first drop needs no id. A later drop is refused without it, and the Degraded condition then gives the id." }
                users:
                  type: array
                  maxItems: 500
                  description: Application accounts. Each gets a connection Secret NAME-USER. Removing an entry does not drop the account.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    type: object
                    required: [name]
                    properties:
                      name:
                        type: string
                        minLength: 1
                        maxLength: 32
                        description: User name. In the name of its Secret, "_" becomes "-".
                        x-kubernetes-validations:
                          - rule: self.matches('^[a-z0-9]([a-z0-9_-]*[a-z0-9])?$')
                            message: 'a user has a name of lower-case letters, digits, "_" and "-", because a Secret is named after it'
                          - rule: "!self.matches('^(root|mysql.*|credentials|certificate)$')"
                            message: "root and names that begin with mysql belong to the server and the operator, and NAME-credentials and NAME-certificate are other Secrets"
                      owner:
                        type: array
                        maxItems: 50
                        description: Databases on which the user has all privileges. The user's first database goes into its Secret.
                        items: { <<: *database, description: Name of a database. }
                      readWrite:
                        type: array
                        maxItems: 50
                        description: Databases in which the user may read and modify rows, without DDL.
                        items: { <<: *database, description: Name of a database. }
                      readOnly:
                        type: array
                        maxItems: 50
                        description: Databases that the user may read.
                        items: { <<: *database, description: Name of a database. }
                      passwordSecret:
                        type: object
                        description: 'A Secret with the password. Default: a generated one.'
                        required: [name]
                        properties:
                          name: { type: string, maxLength: 253, pattern: '^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$', description: Name of the Secret. }
                          key: { type: string, maxLength: 253, pattern: '^[-._a-zA-Z0-9]+$', description: "The key that holds the password. Default: password." }
                      maxConnections:
                        type: integer
                        format: int32
                        minimum: 1
                        maximum: 100000
                        description: >-
                          The maximum number of connections of this user to one member, including those through the pooler. Further
                          connections get error 1226.
                      grants:
                        type: array
                        maxItems: 10
                        description: Additional MySQL privileges.
                        items:
                          type: object
                          required: [privileges, level]
                          properties:
                            privileges:
                              type: array
                              minItems: 1
                              maxItems: 20
                              description: For example PROCESS or SELECT.
                              items:
                                type: string
                                maxLength: 64
                                pattern: '^[A-Za-z_]+( [A-Za-z_]+)*$'
                            level:
                              type: string
                              maxLength: 140
                              description: '*.*, a database as in app.*, or a table as in app.orders.'
                              x-kubernetes-validations:
                                - rule: self.matches('^([*][.][*]|[A-Za-z0-9_$-]+[.]([*]|[A-Za-z0-9_$-]+))$')
                                  message: 'level is *.*, a database as in app.*, or a table as in app.orders'
                                - rule: "!self.matches('^(?i:mysql)[.]')"
                                  message: "the database mysql holds everybody's passwords: name another one"
                          x-kubernetes-validations:
                            - rule: "self.level != '*.*' || !self.privileges.exists(one, one.matches('^(?i:all)'))"
                              message: 'ALL on *.* would make a second root: name the privileges that are needed'
                      ensure:
                        <<: *ensure
                        description: absent drops the user. Its Secret remains until the Mysql is deleted.
                sharing:
                  type: object
                  description: >-
                    The namespaces, besides the Mysql's own, whose MysqlDatabases may use this Mysql. Removing a namespace locks its users,
                    and drops nothing.
                  properties:
                    namespaces:
                      type: array
                      maxItems: 1000
                      description: Names of the allowed namespaces.
                      items: &namespace { type: string, maxLength: 63, pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$' }
                    namespaceSelector: &selector
                      type: object
                      description: Selects further allowed namespaces by their labels. An empty selector allows all.
                      properties:
                        matchLabels: { <<: *labels, description: "Labels that must all match, as in a label selector." }
                        matchExpressions:
                          type: array
                          maxItems: 50
                          description: Requirements that must all be met, as in a label selector.
                          items:
                            type: object
                            required: [key, operator]
                            properties:
                              key: { type: string, maxLength: 317, description: The label key. }
                              operator: { type: string, enum: [In, NotIn, Exists, DoesNotExist], description: How the label is compared with the values. }
                              values: { type: array, minItems: 1, maxItems: 200, items: { type: string, maxLength: 63 }, description: The label values for In and NotIn. }
                            x-kubernetes-validations:
                              - rule: has(self.values) == (self.operator == 'In' || self.operator == 'NotIn')
                                message: "In and NotIn need values, and the other operators take none"
                    perNamespace:
                      type: object
                      description: Limits for the MysqlDatabases of each namespace.
                      properties:
                        maxDatabases: { type: integer, format: int32, minimum: 0, description: The maximum number of databases. Databases of deleted MysqlDatabases count until they are dropped. Lowering the limit removes no database. }
                        maxConnections: { type: integer, format: int32, minimum: 1, description: "The maximum sum of maxConnections over the namespace's users. Lowering it lowers their limits, and locks no account." }
                    handOver:
                      type: array
                      maxItems: 500
                      description: Gives databases to namespaces, which may then use and drop them. Removing an entry does not take one back.
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys: [database]
                      items:
                        type: object
                        required: [database, namespace]
                        properties:
                          database: *database
                          namespace: { <<: *namespace, description: The namespace that becomes the owner of the database. }
                networkPolicy:
                  type: object
                  description: >-
                    Creates NetworkPolicies for the pods of this Mysql, which then accept connections only from these peers, the operator
                    and each other. A change restarts no member.
                  properties:
                    clients: &peers
                      type: array
                      maxItems: 100
                      description: Who may connect to the members and the pooler, as in `from` of a NetworkPolicy.
                      items:
                        type: object
                        properties:
                          podSelector: { <<: *selector, description: "Selects the allowed pods, as in a NetworkPolicy." }
                          namespaceSelector: { <<: *selector, description: "Selects the allowed namespaces, as in a NetworkPolicy." }
                          ipBlock:
                            type: object
                            description: The allowed IP addresses, as in a NetworkPolicy.
                            required: [cidr]
                            properties:
                              cidr: &cidr { type: string, maxLength: 49, pattern: '^[0-9A-Fa-f:.]+/[0-9]{1,3}$', description: A range of addresses. }
                              except: { type: array, maxItems: 100, items: *cidr, description: Ranges within cidr that are not allowed. }
                        x-kubernetes-validations:
                          - rule: has(self.ipBlock) != (has(self.podSelector) || has(self.namespaceSelector))
                            message: "a peer has either an ipBlock, or one or both of podSelector and namespaceSelector"
                    metrics: { <<: *peers, description: Who may scrape the exporter of spec.metrics and the pooler. }
                initSql:
                  type: object
                  description: >-
                    SQL files that run once on new data, in the order of their keys, after the databases and users exist. Skipped on existing or
                    restored data. A change of this field starts a rolling update.
                  properties:
                    configMap:
                      type: string
                      maxLength: 253
                      pattern: '^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$'
                      description: Name of a ConfigMap whose keys end in .sql or .sql.gz.
                    secret:
                      type: string
                      maxLength: 253
                      pattern: '^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$'
                      description: >-
                        Name of a Secret whose keys end in .sql or .sql.gz. Errors in these files are reported without their text.
                  x-kubernetes-validations:
                    - rule: has(self.configMap) != has(self.secret)
                      message: "spec.initSql needs either configMap or secret: put all files into one of them"
                backup:
                  type: object
                  description: >-
                    Backups to object storage, taken by the CronJob NAME-backup and verified by NAME-verify. `kubectl create job
                    shop-backup-now --from=cronjob/shop-backup` takes one on demand. Backups outlive the Mysql.
                  required: [store]
                  x-kubernetes-validations:
                    - rule: "!has(self.compareRows) || !self.compareRows || !has(self.continuous) || self.continuous"
                      message: "spec.backup.compareRows needs the binary log: remove it, or remove continuous: false"
                  properties:
                    store: &store
                      type: object
                      description: The bucket and how to reach it.
                      required: [bucket]
                      x-kubernetes-validations:
                        - rule: "!has(self.provider) || self.provider != 'azure' || has(self.endpoint)"
                          message: "provider azure needs endpoint: set it to the storage account's address, like https://ACCOUNT.blob.core.windows.net"
                        - rule: "!has(self.provider) || self.provider != 'azure' || (has(self.credentialsSecret) && self.credentialsSecret != '')"
                          message: "provider azure needs credentialsSecret: name a Secret with AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN"
                        - rule: "!has(self.provider) || self.provider != 'azure' || self.bucket.matches('^[a-z0-9]+(-[a-z0-9]+)*$')"
                          message: "with provider azure, bucket is the name of a container: lowercase letters, digits and single hyphens"
                      properties:
                        provider:
                          type: string
                          enum: [s3, azure]
                          description: 'The API of the store: s3, or azure for Azure Blob Storage. Absent: s3.'
                        bucket:
                          type: string
                          minLength: 3
                          maxLength: 63
                          description: Name of the bucket, or of the Azure container. It must exist.
                          x-kubernetes-validations:
                            - rule: self.matches('^[A-Za-z0-9_.-]+$')
                              message: "bucket is only the name, for example backups: endpoint and prefix have fields of their own"
                        prefix:
                          type: string
                          maxLength: 500
                          description: Key prefix. Backups are stored under prefix/namespace/name.
                        endpoint:
                          type: string
                          # no backslash, which would begin a path; the rule below refuses other paths, with a better message
                          pattern: '^https?://([^/\\?#]*@)?(\[[0-9A-Fa-f:.]+\]|[^/\\?#@:\[\] ]+)(:[0-9]*)?\s*([/?#]|$)'
                          maxLength: 500
                          description: 'Address of the S3 server, for example https://s3.example.com. Absent: AWS. For Azure, that of the storage account.'
                          x-kubernetes-validations:
                            - rule: self.matches('^https?://[^/]+/?$')
                              message: "endpoint must be an address like https://s3.example.com, without the bucket's name"
                        forcePathStyle:
                          type: boolean
                          description: >-
                            S3 only. true puts the bucket in the path of requests, false in the host name (virtual-hosted style). Default: true with
                            an endpoint, otherwise false.
                        region:
                          type: string
                          maxLength: 100
                          description: 'Region that requests are signed for (default: us-east-1).'
                          x-kubernetes-validations:
                            - rule: self.matches('^[A-Za-z0-9_-]*$')
                              message: "region is a name like eu-central-1, of letters, digits, - and _: an address belongs in endpoint"
                        credentialsSecret:
                          type: string
                          maxLength: 253
                          description: >-
                            Secret with AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and optionally AWS_SESSION_TOKEN. Without it, Jobs use the IAM role
                            (IRSA or EKS Pod Identity) of podTemplate.serviceAccountName, and binlog archiving uses that of the service account mysql-operator-archive.
                            Azure requires it, with AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN.
                        caSecret: { type: string, maxLength: 253, description: Secret with the key ca.crt when the server has a certificate of your own CA. }
                    continuous:
                      type: boolean
                      description: >-
                        Archives the binary log for point-in-time recovery, with an RPO of about a minute. Default: true.
                    schedule: &schedule
                      type: string
                      maxLength: 100
                      description: >-
                        Cron schedule of full backups, in UTC, for example "0 3 * * *". Without it, backups are taken on demand and when
                        recovery needs one.
                      x-kubernetes-validations:
                        - rule: self.matches('^(@(yearly|annually|monthly|weekly|daily|midnight|hourly)|([*?]|([0-5]?[0-9])(-([0-5]?[0-9]))?)(/[1-9][0-9]*)?(,([*?]|([0-5]?[0-9])(-([0-5]?[0-9]))?)(/[1-9][0-9]*)?)* +([*?]|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/[1-9][0-9]*)?(,([*?]|([01]?[0-9]|2[0-3])(-([01]?[0-9]|2[0-3]))?)(/[1-9][0-9]*)?)* +([*?]|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/[1-9][0-9]*)?(,([*?]|(0?[1-9]|[12][0-9]|3[01])(-(0?[1-9]|[12][0-9]|3[01]))?)(/[1-9][0-9]*)?)* +([*?]|(0?[1-9]|1[0-2]|(?i:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))(-(0?[1-9]|1[0-2]|(?i:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)))?)(/[1-9][0-9]*)?(,([*?]|(0?[1-9]|1[0-2]|(?i:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec))(-(0?[1-9]|1[0-2]|(?i:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)))?)(/[1-9][0-9]*)?)* +([*?]|(0?[0-6]|(?i:sun|mon|tue|wed|thu|fri|sat))(-(0?[0-6]|(?i:sun|mon|tue|wed|thu|fri|sat)))?)(/[1-9][0-9]*)?(,([*?]|(0?[0-6]|(?i:sun|mon|tue|wed|thu|fri|sat))(-(0?[0-6]|(?i:sun|mon|tue|wed|thu|fri|sat)))?)(/[1-9][0-9]*)?)*)$')
                          message: 'a schedule has five fields: minute 0-59, hour 0-23, day 1-31, month 1-12, day of week 0-6 from Sunday, for example "0 3 * * *"'
                    cloneMiBPerSecond:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 1048576
                      description: >-
                        Limits how fast a backup copies the data from a member, in MiB a second, to spare that member's volume. Default: no
                        limit.
                    onLogGrowth:
                      type: object
                      description: >-
                        Bounds restore time: takes a backup when the binary log since the last one is larger than the data, or when both near
                        spec.storage.size.
                      properties:
                        enabled: { type: boolean, description: "Whether growth of the binary log triggers backups. Default: true." }
                        minInterval:
                          type: string
                          maxLength: 10
                          description: "The minimum time since the last backup, successful or not. Default: 1h."
                          x-kubernetes-validations:
                            - rule: self.matches('^([0-9]+h)?([0-9]+m)?$') && self.matches('[1-9]')
                              message: "minInterval is in hours and minutes, at least 1m, for example 30m, 6h or 1h30m"
                    recoveryTimeObjective:
                      type: string
                      maxLength: 10
                      description: >-
                        The longest acceptable time of a restore, for example 2h. A backup starts early enough to keep the estimate in
                        status.backup.restoreEstimate below it, but at most once in onLogGrowth.minInterval.
                      x-kubernetes-validations:
                        - rule: self.matches('^([0-9]+h)?([0-9]+m)?$') && self.matches('[1-9]')
                          message: "recoveryTimeObjective is in hours and minutes, at least 1m, for example 30m, 6h or 1h30m"
                    retentionPolicy:
                      type: string
                      maxLength: 10
                      description: >-
                        Recovery window, for example 30d, 4w or 6m. Older backups are deleted after a successful backup; the last successful one
                        is always kept. By default all are kept.
                      x-kubernetes-validations:
                        - rule: self.matches('^[1-9][0-9]{0,3}[dwm]$')
                          message: "retentionPolicy is a number of days, weeks or months, for example 30d, 4w or 6m"
                    verify:
                      <<: *schedule
                      description: >-
                        Cron schedule of backup verification, which restores the newest backup on a scratch volume and starts a server on it.
                    compareRows:
                      type: boolean
                      description: >-
                        Verification also takes checksums of the live tables, replays the binary log to their GTID set, and compares. It reads
                        all rows of one member, a secondary if there is one. Default: false.
                    storage:
                      type: object
                      description: 'The scratch volume of each run. Default: size and class of the members.'
                      properties:
                        size:
                          x-kubernetes-int-or-string: true
                          description: Size of the scratch volume, which must hold all data.
                          anyOf: [{ type: integer }, { type: string }]
                          maxLength: 64
                          pattern: '^[0-9]+(\.[0-9]+)?(Ki|Mi|Gi|Ti|Pi|k|M|G|T|P)?$'
                          x-kubernetes-validations: *volumeUnit
                        storageClassName: { type: string, maxLength: 253, description: StorageClass of the volume. }
                    encryptionSecret:
                      type: string
                      maxLength: 253
                      description: >-
                        Secret whose entry `key` encrypts new backups (AES-256-GCM). All entries decrypt, so keep old keys under other names. A
                        backup cannot be restored without its key.
                restore:
                  type: object
                  description: Where the initial data come from. It applies only while this Mysql has no data, and never overwrites any.
                  properties:
                    store:
                      <<: *store
                      description: 'The bucket. Default: that of spec.backup.'
                    name: { type: string, maxLength: 40, description: Name of the Mysql whose backups are restored. Defaults to the name of this Mysql. }
                    namespace: { type: string, maxLength: 63, description: Namespace of the Mysql whose backups are restored. Defaults to the namespace of this Mysql. }
                    backup:
                      type: string
                      maxLength: 100
                      description: Backup to restore without binlog replay. By default the latest recoverable state is restored.
                    targetTime:
                      type: string
                      maxLength: 40
                      description: Point-in-time recovery target. Restores the transactions committed up to this time, to the microsecond.
                      x-kubernetes-validations:
                        - rule: self.matches('^[0-9]{4}-((0[1-9]|1[0-2])-(0[1-9]|[12][0-9])|(0[13-9]|1[0-2])-30|(0[13578]|1[02])-31)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9]([.][0-9]{1,6})?(Z|[+-][0-9]{2}:[0-9]{2})$')
                          message: 'targetTime must be a valid timestamp with a time zone, for example "2026-12-17T14:02:59Z" or "2026-12-17T15:02:59.123456+01:00"'
                    beforeGtid:
                      type: string
                      maxLength: 100
                      description: Point-in-time recovery target. Restores the transactions committed before this one.
                      x-kubernetes-validations:
                        - rule: self.matches('^[0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}(:[a-zA-Z_][a-zA-Z0-9_]{0,31})?:[1-9][0-9]{0,15}$')
                          message: 'beforeGtid must be a single transaction, for example "3e11fa47-71ca-11e1-9e33-c80aa9429562:23"'
                    skipGtids:
                      type: string
                      maxLength: 2000
                      description: >-
                        GTID set of the transactions to leave out of the replay, for a restore that stops at one that cannot be applied. The
                        Event Restored lists the tables that may then differ.
                      x-kubernetes-validations:
                        - rule: self.matches('^([0-9a-fA-F-]{36}(:[a-zA-Z0-9_-]+)+(, ?|$))+$')
                          message: 'skipGtids must be a GTID set, for example "3e11fa47-71ca-11e1-9e33-c80aa9429562:23:40-42"'
                    allowMissingRows:
                      type: boolean
                      description: >-
                        Replay a change whose rows the binary log lacks, such as a converted MEMORY table. Those rows are then missing. After
                        such a change, or with skipGtids, changes that need a missing row are passed over and reported.
                    encryptionSecret:
                      type: string
                      maxLength: 253
                      description: Secret whose entries decrypt the backups and binlog segments. Defaults to that of spec.backup.
                    server:
                      type: object
                      description: Migrates from a running MySQL server of the same series by cloning it once. Stop writes to it first.
                      required: [host, credentialsSecret]
                      properties:
                        host: { type: string, minLength: 1, maxLength: 253, pattern: '^\s*[A-Za-z0-9_.:%\[\]-]+$', description: Host name or address of the server. }
                        port: { type: integer, format: int32, minimum: 1, maximum: 65535, default: 3306, description: Port of the server. }
                        credentialsSecret:
                          type: string
                          maxLength: 253
                          description: Secret with the keys username and password of an account with the privilege BACKUP_ADMIN.
                  x-kubernetes-validations:
                    - rule: "!has(self.server) || !(has(self.store) || has(self.name) || has(self.__namespace__) || has(self.backup) || has(self.targetTime) || has(self.beforeGtid) || has(self.skipGtids))"
                      message: "spec.restore takes its data from a server or from a store: remove the one or the other"
                    - rule: "[has(self.backup), has(self.targetTime), has(self.beforeGtid)].filter(given, given).size() < 2"
                      message: "spec.restore takes one of backup, targetTime and beforeGtid: remove the others"
                    - rule: "!has(self.backup) || !has(self.skipGtids)"
                      message: "spec.restore.backup replays no binary log, so skipGtids has nothing to leave out: remove one"
                follow:
                  type: object
                  description: >-
                    Copies a live MySQL server into this new Mysql, and replicates from it, read-only, until the promotion. That server, the
                    upstream, needs GTIDs, and MySQL 8.0 or later of this series or the one before.
                  required: [host, credentialsSecret]
                  properties:
                    host: { type: string, maxLength: 253, pattern: '^[A-Za-z0-9][A-Za-z0-9_.-]*$', description: DNS name or IPv4 address of the upstream. }
                    port: { type: integer, format: int32, minimum: 1, maximum: 65535, description: "Port of the upstream. Default: 3306." }
                    credentialsSecret:
                      type: string
                      maxLength: 253
                      pattern: '^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$'
                      description: >-
                        Secret with the keys username and password. The account needs SELECT, SHOW VIEW, TRIGGER, EVENT, LOCK TABLES,
                        REPLICATION SLAVE and REPLICATION CLIENT on *.*, and BACKUP_ADMIN for a clone.
                    caSecret:
                      type: string
                      maxLength: 253
                      pattern: '^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$'
                      description: Secret with the key ca.crt, by which the upstream's certificate is verified. Without it, TLS only encrypts.
                    promote:
                      type: boolean
                      description: >-
                        Compares this Mysql with the upstream, waits until the upstream is read-only, applies its last transactions, and makes
                        this Mysql writable for good. A new Mysql with this field is refused if its bucket holds the later data of one that
                        was promoted.
                    writersStoppedSeconds:
                      type: integer
                      format: int32
                      minimum: 1
                      maximum: 3600
                      description: >-
                        For an upstream that cannot be made read-only, and whose writers you have stopped. The promotion proceeds once the
                        upstream has logged no write for this many seconds. Any later write on the upstream is lost.
                readOnly:
                  type: boolean
                  description: >-
                    Makes the Mysql refuse all writes, even from root and after a failover. Set it on an upstream before you promote its
                    follower. Needs MySQL 8.0.26 or later.
                jobPodTemplate:
                  type: object
                  description: Overrides for the pods of backup, verification and restore Jobs. A change restarts a running restore, but no member.
                  properties:
                    labels:
                      type: object
                      description: Merged over podTemplate.labels. The operator's own take precedence.
                      maxProperties: 200
                      additionalProperties: { type: string, maxLength: 63 }
                    annotations:
                      type: object
                      description: Merged over podTemplate.annotations and over the operator's annotations that request native sidecars.
                      maxProperties: 200
                      additionalProperties: { type: string, maxLength: 65536 }
                    resources:
                      type: object
                      description: Resources of each Job container, instead of those derived from spec.resources.
                      properties:
                        requests: *quantities
                        limits: *quantities
                podTemplate:
                  type: object
                  description: Metadata, scheduling and additions of the pods. A change starts a rolling update.
                  properties:
                    labels:
                      type: object
                      maxProperties: 1000
                      description: Additional labels. The operator's own take precedence.
                      additionalProperties: { type: string, maxLength: 253 }
                    annotations:
                      type: object
                      maxProperties: 1000
                      description: Additional annotations.
                      additionalProperties: { type: string, maxLength: 262144 }
                    nodeSelector:
                      type: object
                      maxProperties: 1000
                      description: Node labels that a member's node must have.
                      additionalProperties: { type: string, maxLength: 253 }
                    affinity:
                      type: object
                      description: Affinity, as in a pod. By default members avoid each other's nodes where possible.
                      x-kubernetes-preserve-unknown-fields: true
                    tolerations:
                      type: array
                      maxItems: 1000
                      description: Tolerations, as in a pod.
                      items: { type: object, x-kubernetes-preserve-unknown-fields: true }
                    topologySpreadConstraints:
                      type: array
                      maxItems: 1000
                      description: Topology spread constraints, as in a pod.
                      items: { type: object, x-kubernetes-preserve-unknown-fields: true }
                    priorityClassName:
                      type: string
                      maxLength: 253
                      description: Name of the pods' PriorityClass.
                    terminationGracePeriodSeconds:
                      type: integer
                      format: int32
                      minimum: 120
                      maximum: 86400
                      description: 'How long a member may take to shut down in a drain, a scale-down or a hibernation. Default: 32 for each GiB of the memory limit, and at least 120.'
                    imagePullSecrets:
                      type: array
                      maxItems: 1000
                      description: Secrets with registry credentials.
                      items:
                        type: object
                        properties:
                          name: { type: string, maxLength: 253, description: Name of the Secret. }
                    serviceAccountName:
                      type: string
                      maxLength: 253
                      description: The ServiceAccount that the pods run as. It needs no RBAC permissions.
                    securityContext:
                      type: object
                      description: >-
                        As in a pod, for members and Jobs. It replaces the default runAsUser, runAsGroup and fsGroup of 999, so
                        `securityContext: {}` leaves these to the platform, as OpenShift requires.
                      x-kubernetes-preserve-unknown-fields: true
                    containers: &containers
                      type: array
                      maxItems: 50
                      description: Sidecars of each member, as in a pod.
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys: [name]
                      items:
                        type: object
                        required: [name, image]
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          name: &podName { type: string, maxLength: 63, pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$', description: A name that is unique within the pod. }
                          image: { type: string, minLength: 1, maxLength: 1024, description: The container's image. }
                    initContainers: { <<: *containers, description: 'Init containers of each member, as in a pod.' }
                    env:
                      type: array
                      maxItems: 200
                      description: Environment variables of each member's mysqld container, as in a pod.
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys: [name]
                      items:
                        type: object
                        required: [name]
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          name: { type: string, minLength: 1, maxLength: 253, description: Name of the environment variable. }
                          value: { type: string, maxLength: 65536, description: "Value of the variable, unless valueFrom is set." }
                    volumes:
                      type: array
                      maxItems: 100
                      description: Further volumes of each member, as in a pod.
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys: [name]
                      items:
                        type: object
                        required: [name]
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          name: *podName
                    volumeMounts:
                      type: array
                      maxItems: 100
                      description: Further mounts of the members' container mysqld, as in a pod.
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys: [mountPath]
                      items:
                        type: object
                        required: [name, mountPath]
                        x-kubernetes-preserve-unknown-fields: true
                        properties:
                          name: { <<: *podName, description: Name of the volume. }
                          mountPath: { type: string, maxLength: 4096, pattern: '^/', description: An absolute path. }
              x-kubernetes-validations:
                # Each variable keeps its value, or has its default before and after. MySQL 8 raises innodb_undo_tablespaces from 0 to 2.
                - rule: >-
                    [[has(self.config) && has(self.config.innodb_data_file_path) ? string(self.config.innodb_data_file_path) : '',
                    has(oldSelf.config) && has(oldSelf.config.innodb_data_file_path) ? string(oldSelf.config.innodb_data_file_path) : '']].all(both,
                    both[0] in [both[1]] || [0, 1].all(at, both[at] in ['', 'ibdata1:12M:autoextend'])) &&
                    [[has(self.config) && has(self.config.innodb_page_size) ? string(self.config.innodb_page_size) : '',
                    has(oldSelf.config) && has(oldSelf.config.innodb_page_size) ? string(oldSelf.config.innodb_page_size) : '']].all(both,
                    both[0] in [both[1]] || [0, 1].all(at, both[at] in ['', '16384', '16k', '16K'])) &&
                    [[has(self.config) && has(self.config.innodb_undo_tablespaces) ? string(self.config.innodb_undo_tablespaces) : '',
                    has(oldSelf.config) && has(oldSelf.config.innodb_undo_tablespaces) ? string(oldSelf.config.innodb_undo_tablespaces) : '']].all(both,
                    both[0] in [both[1]] || [0, 1].all(at, both[at] in ['', '0', oldSelf.image.contains(':5.7') ? '0' : '2'])) &&
                    [[has(self.config) && has(self.config.lower_case_table_names) ? string(self.config.lower_case_table_names) : '',
                    has(oldSelf.config) && has(oldSelf.config.lower_case_table_names) ? string(oldSelf.config.lower_case_table_names) : '']].all(both,
                    both[0] in [both[1]] || [0, 1].all(at, both[at] in ['', '0']))
                  message: >-
                    spec.config cannot change innodb_data_file_path, innodb_page_size, innodb_undo_tablespaces or lower_case_table_names:
                    they are fixed at initialization. Create another Mysql with them and move the data there
                - rule: "!has(self.certificate) || !has(self.tlsSecret) || self.tlsSecret == ''"
                  message: "spec.certificate is for the operator's own certificate: remove it, and add the names to the one in spec.tlsSecret"
                - rule: "!has(self.primary) || self.size == 0 || self.primary < self.size"
                  message: "spec.primary must be below spec.size: members are numbered from 0"
                - rule: "!has(self.restore) || has(self.restore.store) || has(self.restore.server) || has(self.backup)"
                  message: >-
                    spec.restore.store is needed: there is no spec.backup to default to. If the restore is done, remove spec.restore
            status:
              type: object
              description: Observed state of the cluster. Written by the operator only. Fields marked Internal are its bookkeeping, which your scripts and tools should not read.
              # to Flux and other users of kstatus, an object without a status is healthy
              default: { observedGeneration: -1 }
              properties:
                nodes:
                  type: array
                  description: Names of the members that are known to be ONLINE, sorted.
                  items: { type: string }
                primary:
                  type: string
                  description: Name of the primary; absent when the operator knows of none.
                lastPrimary:
                  type: string
                  description: Name of the member that was last seen as the primary. Only set while status.primary is absent.
                members:
                  type: array
                  description: One entry per member, by ordinal.
                  items:
                    type: object
                    required: [name, state]
                    properties:
                      name: { type: string, description: Pod name. }
                      role:
                        type: string
                        description: PRIMARY or SECONDARY in the group's majority view.
                      state:
                        type: string
                        description: MEMBER_STATE of Group Replication, or Missing, NotReady or Unanswering if the server cannot be queried.
                      version: { type: string, description: Version of the server. }
                      message: { type: string, description: What keeps this member from serving. }
                      lagSeconds: { type: integer, format: int64, description: 'For how long the oldest transaction that this secondary has not applied has been waiting. Rounded down to 5, 10, 30, 60, 120, 300, 600, 1800 or whole hours. Absent below 5.' }
                      lagging: { type: boolean, description: True if the member's lag exceeds `spec.replication.maxLagSeconds`. It is then out of the read Service while another secondary serves. }
                      disk: { type: string, description: "Stalled while the member's volume hangs, Slow while a sync takes over 100 ms, and Recovered for the rest of the hour after the member has left its group for a hang. Absent otherwise." }
                      catchUp:
                        type: object
                        description: Present while the member catches up outside the group, where it has no vote. The figures are sampled at most every 30 s.
                        required: [since, time, missing, missingAtStart, applied]
                        properties:
                          since: { type: string, format: date-time, description: When the catch-up began. }
                          time: { type: string, format: date-time, description: When the last sample was taken. }
                          missing: { type: integer, format: int64, description: The number of the group's transactions that the member lacks. }
                          missingAtStart: { type: integer, format: int64, description: The number that it lacked when the catch-up began. }
                          applied: { type: integer, format: int64, description: Internal. The number of all transactions that the member has. }
                          interrupted: { type: boolean, description: "True if the catch-up has stopped, as after a restart. The other members keep their binary logs for another hour." }
                          appliedPerMinute: { type: integer, format: int64, description: The rate at which the member applied transactions between the last two samples. }
                          writtenPerMinute: { type: integer, format: int64, description: The rate at which the group committed transactions between the last two samples. }
                      cloned: { type: boolean, description: True from the start of a clone into the member until it is ONLINE. A slow catch-up causes no second clone meanwhile. }
                      warmUpPercent: { type: integer, format: int32, description: "How much of its buffer pool the member has loaded since its start, in steps of 10. Absent once it is warm, and at the latest after an hour." }
                      blockersEndedAt: { type: string, format: date-time, description: When the member's agent last ended sessions that blocked replication. An Event names them. }
                      agentFailure: { type: string, description: Why the member's agent is failing. The MySQL server may still be serving. }
                      awaitsRestart:
                        type: array
                        description: >-
                          Features that the member lacks until its pod restarts (MemorySettings, AdminInterface, DataCache) or the whole group restarts
                          (PreemptiveGarbageCollection). ClassicHashing comes with the next rolling restart.
                        items: { type: string }
                      lacksAdminInterface: { type: boolean, description: "True if clients that use up all connections can lock the operator or other members out of this member. Either its pod is from an earlier release, or port 33062 was closed when it joined. Never set before MySQL 8.0.27." }
                      crashed: { type: boolean, description: "Internal. True if the member's server started and then exited, so its log has the cause." }
                      silentSince: { type: string, format: date-time, description: "Internal. When the member stopped responding, if that was during an outage. For the next 30 s, the status does not suggest declaring it lost." }
                rebuilds:
                  type: array
                  description: The last clone of each member that could not apply a transaction.
                  items:
                    type: object
                    required: [name, cause, time, count, uuid]
                    properties:
                      name: { type: string, description: Pod name. }
                      cause: { type: string, description: The GTID and the error number. }
                      time: { type: string, format: date-time, description: When the clone was decided. }
                      count: { type: integer, format: int32, description: "The number of consecutive clones, each within two days of the previous one. The delay before the next clone grows with this count." }
                      requested: { type: boolean, description: Internal. True if the current `mysql.example.com/rebuild` annotation requested this clone. }
                      uuid: { type: string, description: Internal. The member's server_uuid. }
                      clonedAt: { type: integer, format: int64, description: "Internal. When the member was last cloned before this rebuild, in milliseconds since the epoch." }
                requests:
                  type: object
                  description: Tracks the annotations by which you consent to a possible loss of data. Each value takes effect only once.
                  required: [present, used]
                  properties:
                    present:
                      type: array
                      description: The consent annotations that are on the Mysql now.
                      items:
                        type: object
                        required: [annotation, id, state, since]
                        properties:
                          annotation: { type: string, description: The annotation's key. }
                          id: { type: string, description: Internal. A digest of the annotation's key and value. }
                          state: { type: string, enum: [Open, Done, Ignored], description: "Only an Open request has an effect. A Done request is about to be removed. An Ignored request was used before, or was already there when the Mysql was created." }
                          since: { type: string, format: date-time, description: When the operator first saw the annotation. }
                    used:
                      type: array
                      description: Internal. The ids of the last 100 requests, which cannot be used again. The volume claims keep a copy.
                      items: { type: string }
                rebuildCandidate:
                  type: string
                  description: In the states Errant and TablesDiffer, the member that the annotation `mysql.example.com/rebuild` would repair. A rebuild erases its data.
                replicas:
                  type: integer
                  format: int32
                  description: Number of pods (scale subresource).
                selector:
                  type: string
                  description: Label selector of the pods (scale subresource).
                observedGeneration:
                  type: integer
                  format: int64
                  description: The last reconciled generation of the spec; -1 before the first reconcile. An edit that wakes a sleeping Mysql counts once its users and databases are tried.
                bootstrap:
                  type: object
                  description: The member chosen to bootstrap the group. Recorded by compare-and-swap before the bootstrap.
                  required: [member, executed, at]
                  properties:
                    member: { type: string, description: Internal. Pod name. }
                    executed: { type: string, description: Internal. gtid_executed of the bootstrap member when it was chosen. }
                    at: { type: string, format: date-time, description: Internal. When the bootstrap member was chosen. }
                    history:
                      type: string
                      description: Internal. The timeline that this bootstrap begins. Absent if the previous timeline continues, and once the group runs.
                    standalone:
                      type: boolean
                      description: The member runs without Group Replication, because this Mysql was created with one member and has not grown yet.
                    growth:
                      type: object
                      description: The last attempt of a standalone member to start its group. Absent once the group runs.
                      required: [generation, at, failures]
                      properties:
                        generation: { type: integer, format: int64, description: Internal. The generation of the Mysql when the attempt began. A new generation ends the wait for a retry. }
                        at: { type: string, format: date-time, description: When the attempt began. }
                        failures: { type: integer, description: The number of failed attempts with this generation of the spec. }
                        message: { type: string, description: Why the last attempt failed. }
                        retryAt: { type: string, format: date-time, description: The earliest time of the next attempt. }
                    done:
                      type: boolean
                      description: >-
                        Internal. True once this bootstrap is complete, so that the member in spec.primary may perform the next one. Set
                        only with spec.primary.
                starting:
                  type: boolean
                  description: Internal. True during a planned start with existing data, until the group runs or the start has failed.
                shutdown:
                  type: object
                  description: >-
                    Internal. Records a planned stop of a Mysql with spec.backup, from the start of a hibernation or sleep until the members
                    serve again.
                  required: [since, generation]
                  properties:
                    since: { type: string, format: date-time, description: When the shutdown began. }
                    generation: { type: integer, format: int64, description: The generation of the Mysql when the shutdown began. }
                    executed: { type: string, description: The GTID set with which the members stop. Absent if it is not known. }
                slowDiskSwitchover:
                  type: object
                  description: The last switchover away from a slow volume. The operator makes at most one a day.
                  required: [member, time]
                  properties:
                    member: { type: string, description: The member whose volume was slow. }
                    time: { type: string, format: date-time, description: When the operator decided on the switchover. }
                    defersPrimary: { type: boolean, description: True while `spec.primary` waits to return to that member. }
                awaitingSessionsSince:
                  type: string
                  format: date-time
                  description: Internal. When a planned change began to wait for client sessions. The message of Ready names them.
                pendingJobs:
                  type: array
                  description: Backup, verification and restore Jobs that cannot run; at most three.
                  items:
                    type: object
                    required: [name, message]
                    properties:
                      name: { type: string, description: Name of the Job. }
                      message: { type: string, description: Why the Job cannot run. }
                resync:
                  type: object
                  description: Internal. When the resync has to trigger the next reconcile.
                  properties:
                    next:
                      type: object
                      description: The earliest reconcile that is needed even if no object changes.
                      required: [reason]
                      properties:
                        reason: { type: string, description: Why the reconcile is needed. }
                        time: { type: string, description: When the reconcile is due. Absent if it is due now. }
                    expected:
                      type: object
                      additionalProperties: { type: string }
                      description: Properties that the StatefulSet and the pods have in a steady state. Any other value triggers a reconcile.
                    seenUntil:
                      type: object
                      additionalProperties: { type: string }
                      description: For each kind of change to a pod, the time up to which this status covers it. A later change triggers a reconcile.
                observedVersions:
                  type: object
                  additionalProperties: { type: string }
                  description: Internal. Versions of the Secrets and other unwatched objects that were last acted on, by kind and name; empty for a missing one. The resync compares them.
                volumes:
                  type: object
                  additionalProperties: { type: string }
                  description: >-
                    Internal. The members that were last ONLINE together, with the uids of their PersistentVolumeClaims. Any half of them
                    together hold every acknowledged write.
                initSql:
                  type: string
                  enum: [Completed, Skipped]
                  description: The result of spec.initSql; Skipped if the data was not new. Until there is one, see the Ready condition.
                sleep:
                  type: object
                  description: The sleep status of a Mysql with spec.sleep.
                  properties:
                    phase: { type: string, description: "FallingAsleep, Asleep or Waking. Absent while the Mysql is awake." }
                    since: { type: string, format: date-time, description: When the current phase began. }
                    idle: { type: boolean, description: Internal. No client has been connected for spec.sleep.afterIdle. }
                    wakeRequestedAt: { type: string, format: date-time, description: "Internal. When a wake was last requested by annotation. A request restarts the idle time, as a connection does." }
                    keptAwakeBy:
                      type: array
                      description: >-
                        What keeps the Mysql awake: up to ten users that were connected within spec.sleep.afterIdle, or other reasons.
                      items: { type: string }
                follow:
                  type: object
                  description: The replication status of a Mysql that was created with spec.follow.
                  properties:
                    channel: { type: string, description: "State of the replication channel: Starting, Running or Broken. Absent after the promotion." }
                    lagSeconds:
                      type: integer
                      format: int32
                      description: How far the follower is behind its upstream, rounded down to 0, 10, 30, 60, 300, 900, 3600, 21600 or 86400.
                    caughtUpAt: { type: string, format: date-time, description: The follower has every transaction that the upstream had at this time. Set while the channel is not running. }
                    differingAccounts:
                      type: array
                      description: Up to five accounts that differ from the upstream, for example in existence, password, lock or grants.
                      items: { type: string }
                    recovery:
                      type: string
                      description: >-
                        How a Broken channel recovers. Automatic: it resumes when the upstream is back. Manual: you must remove the cause.
                        NewCopy: it cannot resume, and the data must be copied again.
                    comparison:
                      type: object
                      description: >-
                        The comparison with the upstream that a promotion waits for. After the promotion, it lists the differences that were
                        accepted.
                      required: [state]
                      properties:
                        state:
                          type: string
                          description: >-
                            Pending, Comparing, Equal, Different (holds the promotion), Accepted, Skipped (by an annotation), or Unsupported
                            (the primary's pod is of an earlier release).
                        percent: { type: integer, format: int32, description: "The estimated percentage of rows compared so far, rounded down to tens." }
                        validUntil: { type: string, format: date-time, description: When the result expires and all rows are compared again. }
                        id: { type: string, description: Identifies this set of differences and uncompared objects. Use it as the value of the annotation accept-differences. }
                        differenceCount: { type: integer, format: int32, description: How many differences there are. }
                        differences:
                          type: array
                          description: The first ten differences.
                          items: &finding
                            type: object
                            required: [kind, name, detail]
                            properties:
                              kind: { type: string, description: 'table, account, setting or event.' }
                              name: { type: string, description: The object's name on the upstream. }
                              detail: { type: string, description: "What differs, or why the object could not be compared." }
                        notComparedCount: { type: integer, format: int32, description: How many objects could not be compared. }
                        notCompared:
                          type: array
                          description: The first ten objects that could not be compared. Like differences, they block the promotion.
                          items: *finding
                    promotedAt: { type: string, format: date-time, description: When the promotion was first seen. }
                groupName:
                  type: string
                  description: Internal. The group name of a Mysql that was created with spec.follow, so that it outlives the Secret.
                agent:
                  type: object
                  description: The agent version that is rolled out to running members, without a restart, after an upgrade of the operator.
                  required: [image, since, operatorStartedAt]
                  properties:
                    image: { type: string, description: The operator's image. }
                    build: { type: string, description: 'Internal. A digest of the agent in that image, by which the resync notices an upgrade.' }
                    since: { type: string, format: date-time, description: Internal. When the operator first reconciled this Mysql with that image. }
                    operatorStartedAt: { type: string, format: date-time, description: "Internal. When the reconciler process that wrote this record started. While two versions overlap, the later process wins." }
                pooler:
                  type: object
                  description: Internal. The primary's settings that matter to spec.pooler. The condition PoolerReady says whether it serves.
                  required: [maxConnections, requireSecureTransport]
                  properties:
                    maxConnections: { type: integer, description: The primary's max_connections. }
                    requireSecureTransport: { type: boolean, description: The primary's require_secure_transport. }
                sharing:
                  type: object
                  description: The status of the tenants. Present once the Mysql has had a MysqlDatabase.
                  properties:
                    databases: { type: integer, description: The number of MysqlDatabases that this Mysql admits. }
                    observed: { type: string, description: Internal. A digest of the MysqlDatabases that were last reconciled. Absent while they are being reconciled. }
                    applied: { type: string, description: "A keyed digest of the desired state of the MysqlDatabases. Absent while a part of it, such as an account lock, is not applied on the members." }
                    waiting: { type: string, description: 'The account locks, revocations and hand-overs that are not executed, and why. The Degraded condition repeats it.' }
                accounts:
                  type: object
                  description: The result of the last comparison of the primary's accounts with spec.users.
                  properties:
                    checked: { type: string, description: Internal. A checksum of the accounts and users that were compared. Absent while another comparison is due. }
                    findings:
                      type: array
                      description: The first 50 differences that the operator leaves alone or cannot mend yet.
                      items:
                        type: object
                        required: [user, cause, message]
                        properties:
                          user: { type: string, description: The name of the user. }
                          cause:
                            type: string
                            enum: [Dropped, Locked, PasswordChanged, PasswordExpired, PasswordExpiring, Authentication, Shadowed, Revoked, LimitChanged, RepairWaits, TableMissing]
                            description: The kind of the difference.
                          message: { type: string, description: The difference and how to restore access. }
                    otherHosts:
                      type: array
                      description: The users beside whose account there is one for other addresses than the operator's.
                      items:
                        type: object
                        required: [user, message]
                        properties:
                          user: { type: string, description: The name of the user. }
                          message: { type: string, description: The other accounts and the clients that get them. }
                    omitted: { type: integer, description: The number of further findings. }
                    nextExpiry:
                      type: object
                      description: The password that expires first. Absent if none has a lifetime.
                      required: [user, time]
                      properties:
                        user: { type: string, description: The name of the user. }
                        time: { type: string, format: date-time, description: When the password expires. }
                        warningTime: { type: string, format: date-time, description: When the status begins to warn that it expires. }
                drops:
                  type: object
                  description: >-
                    Internal. The id of the drop request of each entry with `ensure: absent`. The id is empty, and nothing is dropped, if
                    the entry is older than the data or the Mysql object.
                  additionalProperties: { type: string }
                dropRequests:
                  type: array
                  description: Internal. The current and the withdrawn drop requests of spec.databases. A withdrawn request drops nothing if it comes back.
                  items:
                    type: object
                    required: [database]
                    properties:
                      database: { type: string, description: The name of the database. }
                      confirmDrop: { type: string, description: The id that the request had. }
                      withdrawn: { type: boolean, description: True once the request has left the spec. }
                networkPolicy: { type: boolean, description: 'Internal. True with spec.networkPolicy, and until its policies are deleted.' }
                routing:
                  type: object
                  description: Who moves the role labels, and with them the Services, after a failover. Absent with fewer than two members.
                  required: [mode]
                  properties:
                    mode: { type: string, description: "Member: the elected primary moves the labels, even while Knative is down. Function: a failover may need the reconciler." }
                    message: { type: string, description: Why the mode is Function. }
                defaultStorageClassName:
                  type: string
                  description: The StorageClass that the volumes got by default. You can write it into spec.storage.storageClassName.
                storage:
                  type: object
                  description: Usage and expansion of the members' volumes.
                  properties:
                    size: { type: string, description: 'Capacity of the largest volume, if that exceeds spec.storage.size.' }
                    members:
                      type: array
                      description: Last known usage, rounded down to steps of 5%. A decrease shows after five minutes.
                      items:
                        type: object
                        required: [name, usedPercent, binlogPercent]
                        properties:
                          name: { type: string, description: Pod name. }
                          usedPercent: { type: integer, format: int32, description: How full the member's volume is. }
                          binlogPercent: { type: integer, format: int32, description: The share of the member's volume that binary logs take. }
                          message: { type: string, description: Why binary logs are kept although the volume is nearly full. }
                    expandingSince: { type: string, format: date-time, description: When a pending expansion was first seen. }
                    warning: { type: string, description: 'A volume is nearly full or its expansion has failed, and what to do.' }
                settings:
                  type: object
                  description: Server settings that can lose writes, and their possible effects on the members and backups.
                  properties:
                    unsafe:
                      type: array
                      description: The unsafe settings that each member last reported.
                      items:
                        type: object
                        required: [name, value]
                        properties:
                          member: { type: string, description: Pod name. Absent for an entry of spec.config that no member has reported. }
                          name: { type: string, description: The variable or option. }
                          value: { type: string, description: "The setting's value, truncated if it is long." }
                          persisted: { type: boolean, description: True if the value comes from SET PERSIST. }
                    membersMayDiffer: { type: string, description: The setting that may have kept writes from reaching other members. It stays here until you accept that risk. }
                    unloggedUntil: { type: string, format: date-time, description: A restore of a backup from before this time may lack writes. }
                crashes:
                  type: array
                  description: Members whose mysqld has ended without a shutdown. An entry outlives its pod.
                  items:
                    type: object
                    required: [name, count, lastTime, lastReason]
                    properties:
                      name: { type: string, description: Pod name. }
                      count: { type: integer, description: How often the member has crashed. }
                      lastTime: { type: string, format: date-time, description: "When the member last crashed, or restarted after that crash." }
                      lastReason: { type: string, description: 'OOMKilled, or Crashed for another or an unknown cause.' }
                unloggedWrites:
                  type: object
                  description: Evidence of writes that bypassed the binary log, and the result of comparing the members.
                  properties:
                    signs:
                      type: array
                      description: >-
                        The indicators of unlogged writes that no comparison has cleared. A single member keeps them until it has others to
                        compare with.
                      items:
                        type: object
                        required: [sign]
                        properties:
                          member: { type: string, description: Pod name. }
                          sign: { type: string, description: "The kind of indicator: set, setSession, session, import, uncounted, converted, definitions, skipped, filtered or returned." }
                    marks:
                      type: array
                      description: Internal. The last occurrence of each indicator of unlogged writes, so that it is counted only once.
                      items:
                        type: object
                        required: [member, sign, mark]
                        properties:
                          member: { type: string, description: Pod name. }
                          sign: { type: string, description: "The kind of indicator, as in status.unloggedWrites.signs." }
                          mark: { type: string, description: A value that changes when the indicator occurs again. }
                    openOn:
                      type: array
                      description: Members on which a session has sql_log_bin off.
                      items: { type: string }
                    round: { type: integer, format: int64, description: "Internal. The version of the evidence. It increases with each new indicator and when a session with sql_log_bin off ends, which invalidates earlier comparisons." }
                    series:
                      type: object
                      description: The latest series of recurring indicators of unlogged writes.
                      required: [count, lastAt]
                      properties:
                        count: { type: integer, format: int64, description: Internal. The number of indicators in the series. Those within one minute count as one. }
                        lastAt: { type: string, format: date-time, description: Internal. When the last indicator was counted. }
                        deferredUntil:
                          type: string
                          format: date-time
                          description: >-
                            While indicators keep recurring, the next comparison and backup wait until this time. Each further indicator
                            postpones it.
                    request: { type: string, description: Internal. The request for an agent to compare the members. }
                    differences:
                      type: array
                      description: Members whose rows differ.
                      items:
                        type: object
                        required: [name, from, tables, uuid]
                        properties:
                          name: { type: string, description: Pod name. }
                          from: { type: string, description: The primary with which the member was compared. }
                          tables: { type: string, description: The first tables that differ. }
                          uuid: { type: string, description: Internal. The member's server_uuid. A new volume invalidates the entry. }
                          clonedAt: { type: integer, format: int64, description: "Internal. When the member was last cloned, in milliseconds since the epoch. A later clone invalidates the entry." }
                    leftOut:
                      type: array
                      description: Members that were scaled away during the last comparison and have a volume. They are compared when they return.
                      items: { type: string }
                    backupAfter: { type: string, format: date-time, description: A backup from before this time may lack the unlogged writes. }
                rowComparison:
                  type: object
                  description: The results of the standing comparison of the members' rows.
                  properties:
                    equalUntil:
                      type: string
                      format: date-time
                      description: >-
                        All tables were found equal on all members, with the writes up to this time. It advances only after writes, at most
                        every ten minutes and at least with the hourly reconcile.
                    notCompared: { type: string, description: "Why a table, or all of them, could not be compared in several attempts or within 24 hours." }
                    differences:
                      type: array
                      description: Members whose rows differ.
                      items:
                        type: object
                        required: [name, from, tables, uuid]
                        properties:
                          name: { type: string, description: Pod name. }
                          from: { type: string, description: The primary with which the member was compared. }
                          tables: { type: string, description: "The first tables that differ, each with a column if one is known." }
                          names: { type: array, description: "Internal. All tables that differ, if they are at most five.", items: { type: string } }
                          differsAfter: { type: integer, format: int64, description: "Internal. Up to when those tables were equal, in milliseconds since the epoch." }
                          uuid: { type: string, description: Internal. The member's server_uuid. A new volume invalidates the entry. }
                          clonedAt: { type: integer, format: int64, description: "Internal. When the member was last cloned, in milliseconds since the epoch. A later clone invalidates the entry." }
                    divergences:
                      type: array
                      description: >-
                        The periods in which a secondary had other rows or could not apply a transaction, oldest first. A restore to a time
                        between `since` and `exactFrom` may fail or have other rows. An entry stays for seven days, and while the recovery window
                        includes it.
                      items:
                        type: object
                        required: [foundAt, causes]
                        properties:
                          since: { type: string, format: date-time, description: The last time at which the members were known to be equal. Absent if they never were. }
                          foundAt: { type: string, format: date-time, description: When the operator learned of it. }
                          repairedAt: { type: string, format: date-time, description: When no member differed or was stopped any more. }
                          exactFrom: { type: string, format: date-time, description: The time of the first backup after the repair. }
                          causes: { type: array, description: "Up to ten tables, or the number of an error that names no table.", items: { type: string } }
                          repeats: { type: boolean, description: "True for the third divergence with one cause within seven days, or the tenth with any. It starts no backup, and no clone of a working member." }
                          members:
                            type: array
                            description: Internal. The affected members of the last divergence.
                            items:
                              type: object
                              required: [name, uuid]
                              properties:
                                name: { type: string, description: Pod name. }
                                uuid: { type: string, description: Internal. The member's server_uuid. }
                                clonedAt: { type: integer, format: int64, description: "Internal. When the member was last cloned, in milliseconds since the epoch." }
                                gtid: { type: string, description: The transaction that the member could not apply. }
                foreignKeys:
                  type: object
                  description: The kind of foreign keys that the members run with. Set from MySQL 9.6 on.
                  required: [handledBy]
                  properties:
                    handledBy:
                      type: string
                      description: InnoDB with innodb_native_foreign_keys on, SQL with it off, or Mixed while the members differ.
                    childTables:
                      type: array
                      description: Up to five tables that have a foreign key of the SQL layer.
                      items: { type: string }
                classicHashingUses:
                  type: array
                  description: >-
                    Up to ten columns, indexes and checks that use MD5() or SHA1(). While there are any, an upgrade to MySQL 9.6 or later is
                    refused. Set from MySQL 8.4 on.
                  items: { type: string }
                differingTables:
                  type: array
                  description: The last comparison of the members' tables, for as long as they differ.
                  items:
                    type: object
                    required: [name, digest, tables, uuid]
                    properties:
                      name: { type: string, description: Pod name. }
                      digest: { type: string, description: A digest that is equal on members with the same tables and columns. }
                      tables: { type: string, description: How many tables the member has in the databases that differ. }
                      uuid: { type: string, description: Internal. The member's server_uuid. A new volume invalidates the entry. }
                      clonedAt: { type: integer, format: int64, description: "Internal. When the member was last cloned, in milliseconds since the epoch. A later clone invalidates the entry." }
                tls:
                  type: object
                  description: The certificate that the members present.
                  properties:
                    notAfter: { type: string, format: date-time, description: When the certificate expires. }
                    warning: { type: string, description: "What is wrong with the certificate or with spec.tlsSecret, and what to do." }
                backup:
                  type: object
                  description: Backup status. The full list of backups is in the bucket.
                  properties:
                    firstRecoverabilityPoint: { type: string, format: date-time, description: Start of the recovery window. }
                    continuousSince:
                      type: string
                      format: date-time
                      description: Start of the gapless binlog archive that point-in-time recovery uses.
                    lastRecoverabilityPoint:
                      type: string
                      format: date-time
                      description: Time of the last archived commit. Updated at most every ten minutes.
                    lastSuccessfulBackup:
                      type: object
                      description: The newest successful backup.
                      required: [name, time, bytes, seconds]
                      properties:
                        name: { type: string, description: The backup's name in the bucket. }
                        time: { type: string, format: date-time, description: The backup contains no write later than this time. }
                        bytes: { type: integer, format: int64, description: Size in the bucket. }
                        seconds: { type: integer, format: int64, description: How long the backup took. }
                        version: { type: string, description: The MySQL version of the backed-up server. }
                        dataBytes: { type: integer, format: int64, description: Size once restored. }
                        gtidExecuted: { type: string, description: The GTID set of the backup. Absent if the set is very long. }
                        place: { type: string, description: Internal. A digest of the object store and the encryption Secret that the Job used. }
                        settings: { type: string, description: Internal. A digest of the time zone and other settings with which the binary log is replayed after this backup. }
                        tablesLeftOut: { type: integer, format: int32, description: "How many tables were backed up without their rows, because they are not InnoDB." }
                        warning: { type: string, description: A non-fatal error such as a failure to delete old backups. }
                    settings:
                      type: object
                      description: Internal. The primary's time zone, and its other settings that the binary log does not carry. A backup follows each change.
                      required: [digest]
                      properties:
                        digest: { type: string, description: A digest of the primary's replay settings. }
                        changedAt: { type: string, format: date-time, description: When the last change was noticed. }
                    lastFailedBackup: &failure
                      type: object
                      description: The last failed backup.
                      required: [time, reason, message]
                      properties:
                        time: { type: string, format: date-time, description: When the run ended. }
                        reason: { type: string, description: Machine-readable reason. }
                        message: { type: string, description: Human-readable message. }
                        place: { type: string, description: Internal. A digest of the object store and the encryption Secret that the Job used. }
                    lastVerified:
                      type: object
                      description: The last backup that passed verification.
                      required: [name, time]
                      properties:
                        name: { type: string, description: The backup's name in the bucket. }
                        time: { type: string, format: date-time, description: Time of the verification. }
                        place: { type: string, description: Internal. A digest of the object store and the encryption Secret that the Job used. }
                    restoreEstimate:
                      type: object
                      description: How long the Job of a restore to the latest point would take. Updated when that changes by a tenth.
                      required: [seconds, basis]
                      properties:
                        seconds: { type: integer, format: int64, description: The time to download the last backup and to replay the binary log since. }
                        basis: { type: string, enum: [Verification, Assumed], description: Whether a verification has measured the rates. }
                        warning: { type: string, description: Why spec.backup.recoveryTimeObjective is not kept. }
                    restoreTiming:
                      type: object
                      description: Internal. What the last verification has restored, and how long that took. The log is of the last one that had enough.
                      required: [dataBytes, dataMillis, logBytes, logTransactions, logMillis, otherMillis]
                      properties:
                        dataBytes: { type: integer, format: int64, description: The size of the backup's data. }
                        dataMillis: { type: integer, format: int64, description: The time of their download. }
                        logBytes: { type: integer, format: int64, description: The size of the binary log. }
                        logTransactions: { type: integer, format: int64, description: The number of its transactions. }
                        logMillis: { type: integer, format: int64, description: The time of its download and replay. }
                        otherMillis: { type: integer, format: int64, description: The time to start the server and to check the tables. }
                    lastFailedVerification:
                      <<: *failure
                      description: The last failed backup verification.
                    lastCompared:
                      type: object
                      description: The last verification whose restore was equal to the live data.
                      required: [name, time, tables, leftOut]
                      properties:
                        name: { type: string, description: The backup that was restored. }
                        time: { type: string, format: date-time, description: Time of the checksums of the live data. }
                        tables: { type: integer, description: How many tables were equal. }
                        leftOut: { type: integer, description: "How many tables were left out because they are not InnoDB, such as MEMORY tables." }
                    notCompared:
                      type: object
                      description: Set if the latest verification restored the backup, but could not compare it with the live data.
                      required: [time, message]
                      properties:
                        time: { type: string, format: date-time, description: When the verification ended. }
                        message: { type: string, description: Why the rows could not be compared. }
                    difference:
                      type: object
                      description: Set if a restored backup differed from the live data, until a later comparison finds them equal.
                      required: [since, time, backup, count, tables]
                      properties:
                        since: { type: string, format: date-time, description: Time of the first checksums that differed. }
                        time: { type: string, format: date-time, description: Time of the latest checksums that differed. }
                        backup: { type: string, description: The backup that was restored. }
                        count: { type: integer, description: How many tables differed. }
                        tables: { type: array, items: { type: string }, description: The first tables that differed. The Job's log lists all of them. }
                        rechecked: { type: string, description: Internal. The last backup that was verified automatically because of this difference. }
                        place: { type: string, description: Internal. A digest of the object store and the encryption Secret that the Job used. }
                    seenUntil: { type: string, format: date-time, description: Internal. Runs that ended later are not in this status yet. }
                    due: { type: string, format: date-time, description: Deadline for the next successful backup. }
                    behindSince: { type: string, format: date-time, description: When binlog archiving was first seen to be behind. }
                binding:
                  type: object
                  description: Service Binding reference.
                  required: [name]
                  properties:
                    name: { type: string, description: The Secret of the first user in spec.users. }
                conditions:
                  type: array
                  description: Ready, Available (accepts writes), Progressing, Degraded, Protected (backups are current), PoolerReady with spec.pooler and, only while true, WritesRejected and SingleCopy. The reason of Ready is the cluster's state.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, reason, message, lastTransitionTime]
                    properties:
                      type: { type: string, description: "Ready, Available, Progressing, Degraded, Protected, PoolerReady, WritesRejected or SingleCopy." }
                      status:
                        { type: string, enum: ["True", "False", Unknown], description: The status of the condition. }
                      reason: { type: string, description: Machine-readable reason. }
                      message: { type: string, description: Human-readable message. }
                      observedGeneration:
                        { type: integer, format: int64, description: The generation that the condition refers to. }
                      lastTransitionTime:
                        { type: string, format: date-time, description: When status changed last. }
