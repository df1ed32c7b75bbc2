apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: mysqldatabases.example.com
  labels:
    app.kubernetes.io/name: mysql-operator
spec:
  group: example.com
  scope: Namespaced
  names:
    kind: MysqlDatabase
    listKind: MysqlDatabaseList
    plural: mysqldatabases
    singular: mysqldatabase
    categories: [all]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - { name: Mysql, type: string, jsonPath: .spec.mysql.name, description: The Mysql that holds the database }
        - { name: Database, type: string, jsonPath: .status.database, description: Name of the database in MySQL }
        - { name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status', description: Whether its users can log in }
        - { name: Reason, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason', description: Reason of the Ready condition }
        - { name: Secret, type: string, jsonPath: .status.binding.name, description: Connection Secret of the first user }
        - { name: Size, type: string, jsonPath: .status.size, description: Estimated size of its tables and indexes }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
      schema:
        openAPIV3Schema:
          type: object
          description: A database and its users on a Mysql, which may be in another namespace. Deleting it locks the users, and drops nothing.
          required: [spec]
          x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 200
              message: "metadata.name may have at most 200 characters: Secrets get longer names made from it"
            # The default name comes from the status, because a rule cannot read metadata.namespace.
            - rule: >-
                self.spec.?name.orValue(self.?status.?defaultName.orValue('')) in
                [oldSelf.spec.?name.orValue(self.?status.?defaultName.orValue(''))]
              message: "spec.name cannot change, as MySQL cannot rename a database: create another MysqlDatabase"
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec:
              type: object
              description: Desired state of the database.
              required: [mysql, users]
              properties:
                mysql:
                  type: object
                  description: The Mysql that holds the database. A change locks the users on the former Mysql, and moves no data.
                  required: [name]
                  properties:
                    name: { type: string, maxLength: 40, pattern: '^[a-z]([-a-z0-9]*[a-z0-9])?$', description: Name of the Mysql. }
                    namespace: { type: string, maxLength: 63, pattern: '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$', description: Namespace of the Mysql. Defaults to that of this MysqlDatabase. }
                name:
                  type: string
                  minLength: 1
                  maxLength: 64
                  description: 'Name in MySQL. Default: NAMESPACE_NAME, with "_" for each "-" and ".".'
                  x-kubernetes-validations:
                    - rule: self.matches('^[A-Za-z0-9_$-]+$')
                      message: 'a database has a name of letters, digits, "_", "-" and "$"'
                ensure: &ensure
                  type: string
                  enum: [present, absent]
                  default: present
                  description: The value absent drops the database with everything in it, and the users in spec.users.
                confirmDrop: { type: string, maxLength: 64, description: "With `ensure: absent`, the id of the database to drop. The first drop needs no id. A later drop is refused without it, and status.dropId then gives the id." }
                users:
                  type: array
                  minItems: 1
                  maxItems: 20
                  description: The accounts of the database. Each gets a connection Secret NAME-USER. Removing an entry locks the account.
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
                        description: User name, unique on the Mysql. In the name of its Secret, "_" becomes "-".
                        x-kubernetes-validations:
                          - rule: self.matches('^[a-z0-9]([a-z0-9_-]*[a-z0-9])?$')
                            message: 'a user has a name of lower-case letters, digits, "_" and "-", because a Secret is named after it'
                          - rule: "!self.matches('^(root|mysql.*)$')"
                            message: "root and names that begin with mysql belong to the server and the operator"
                      access:
                        type: string
                        enum: [owner, readWrite, readOnly]
                        default: owner
                        description: >-
                          The user's privileges on the database. owner has all of them, readWrite may read and modify rows, and readOnly may
                          read.
                      passwordSecret:
                        type: object
                        description: 'A Secret of this namespace with the password. Default: a generated one.'
                        required: [name]
                        properties:
                          name: { type: string, maxLength: 253, pattern: '^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$', description: Name of the Secret. }
                          key: { type: string, maxLength: 253, pattern: '^[-._a-zA-Z0-9]+$', description: "The key that holds the password. Default: password." }
                      passwordVersion: { type: integer, format: int32, minimum: 1, description: 'Raise it to rotate a generated password. Default: 1.' }
                      maxConnections:
                        type: integer
                        format: int32
                        minimum: 1
                        maximum: 100000
                        description: >-
                          The maximum number of connections of this user to one member. Default: no limit. If the Mysql limits the
                          namespace's connections, a new user gets up to 10, and an existing user keeps its share.
                      ensure: { <<: *ensure, description: absent drops the account. }
            status:
              type: object
              description: Observed state of the database. Written by the operator only. Fields marked Internal are its bookkeeping, which your scripts and tools should not read.
              # to Flux and other users of kstatus, an object without a status is healthy
              default: { observedGeneration: -1 }
              properties:
                observedGeneration: { type: integer, format: int64, description: The generation that this status refers to. }
                database: { type: string, description: Name of the database in MySQL. }
                defaultName: { type: string, description: 'Internal. The default of spec.name, which may be added to the spec or removed from it.' }
                binding:
                  type: object
                  description: Service Binding reference.
                  required: [name]
                  properties:
                    name: { type: string, description: The Secret of the first user. }
                drop: { type: string, enum: [Dropped, DropRefused], description: "Internal. The outcome of `ensure: absent`. Each generation drops at most once." }
                dropId: { type: string, description: 'After a refused drop, the value of spec.confirmDrop that drops the present database.' }
                wasAbsent: { type: boolean, description: 'Internal. An earlier generation had `ensure: absent`, so a drop needs spec.confirmDrop.' }
                waitingDrop: { type: string, description: 'Internal. Present while a drop has no outcome. The value is its spec.confirmDrop, or empty.' }
                withdrawnDrops: { type: integer, description: 'Internal. The number of drops that were withdrawn while they waited. Each one changes the id for spec.confirmDrop.' }
                size: { type: string, description: "Estimated size of the database's InnoDB tables and indexes, such as 120Mi. It is updated when it changes by over 10% and 1Mi." }
                secretsDigest: { type: string, description: Internal. A keyed digest of the connection Secrets as they were last written. }
                observedVersions:
                  type: object
                  additionalProperties: { type: string }
                  description: Internal. Versions of the Secrets that were last acted on, by kind and name; empty for a missing one. The resync compares them.
                conditions:
                  type: array
                  description: The only condition is Ready.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, reason, message, lastTransitionTime]
                    properties:
                      type: { type: string, description: "The type of the condition, which is always Ready." }
                      status: { type: string, enum: ["True", "False", Unknown], description: The status of the condition. }
                      reason: { type: string, description: Machine-readable reason. }
                      message: { type: string, description: Human-readable message. }
                      observedGeneration: { type: integer, format: int64, description: The generation that the condition refers to. }
                      lastTransitionTime: { type: string, format: date-time, description: When status changed last. }
