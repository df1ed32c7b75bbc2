apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: mysqlsources.example.com
  labels:
    app.kubernetes.io/name: mysql-operator
    duck.knative.dev/source: 'true'
  annotations:
    registry.knative.dev/eventTypes: |
      [
        { "type": "com.example.mysql.row.insert", "description": "A row was inserted." },
        { "type": "com.example.mysql.row.update", "description": "A row was updated." },
        { "type": "com.example.mysql.row.delete", "description": "A row was deleted." },
        { "type": "com.example.mysql.row.read", "description": "A backfill has read a row that exists." },
        { "type": "com.example.mysql.table.truncate", "description": "A table was truncated." },
        { "type": "com.example.mysql.table.ddl", "description": "A statement such as CREATE, ALTER, RENAME, DROP or ANALYZE has named a table." }
      ]
spec:
  group: example.com
  scope: Namespaced
  names:
    kind: MysqlSource
    listKind: MysqlSourceList
    plural: mysqlsources
    singular: mysqlsource
    categories: [all, knative, sources]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - { name: Mysql, type: string, jsonPath: .spec.mysql.name, description: The Mysql whose changes it sends }
        - { name: Sink, type: string, jsonPath: .status.sinkUri, description: Where it sends them }
        - { name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status', description: Whether changes reach the sink }
        - { name: Reason, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason', description: Reason of the Ready condition }
        - { name: Lag, type: integer, jsonPath: .status.lagSeconds, description: 'How far it is behind, in seconds, rounded down' }
        - { name: Age, type: date, jsonPath: .metadata.creationTimestamp }
      schema:
        openAPIV3Schema:
          type: object
          description: A Knative source that sends each committed row change of a Mysql as a CloudEvent. It begins with the changes after it first becomes Ready, and sends the rows that exist on request.
          required: [spec]
          x-kubernetes-validations:
            - rule: self.metadata.name.size() <= 40 && !self.metadata.name.contains('.')
              message: "metadata.name may have at most 40 characters, and no dot: its pods get longer names made from it"
          properties:
            apiVersion: { type: string }
            kind: { type: string }
            metadata: { type: object }
            spec:
              type: object
              description: Desired state of the source.
              required: [mysql, tables, sink]
              x-kubernetes-validations:
                - rule: "!has(self.startAt) || (has(oldSelf.startAt) && self.startAt == oldSelf.startAt)"
                  message: 'spec.startAt counts only for a new source: delete the MysqlSource, and apply it again'
              properties:
                mysql:
                  type: object
                  description: The Mysql whose changes are sent. It must be in the namespace of this MysqlSource.
                  required: [name]
                  properties:
                    name:
                      type: string
                      maxLength: 40
                      pattern: '^[a-z]([-a-z0-9]*[a-z0-9])?$'
                      description: Name of the Mysql.
                      x-kubernetes-validations:
                        - rule: self == oldSelf
                          message: "spec.mysql.name cannot change, as the source's position belongs to one Mysql: create another MysqlSource"
                tables: &tables
                  type: array
                  minItems: 1
                  maxItems: 200
                  description: The tables whose changes are sent, each as DATABASE.TABLE, or DATABASE.* for all tables of a database. A wildcard leaves out the working tables of undo, pt-online-schema-change and gh-ost.
                  x-kubernetes-list-type: set
                  items:
                    type: string
                    maxLength: 129
                    x-kubernetes-validations:
                      - rule: self.matches('^[^.*`]+[.]([*]|[^*`]+)$')
                        message: 'a table is written as DATABASE.TABLE or DATABASE.*, without quotes'
                      - rule: "!self.matches('^(?i:mysql|mysql_operator)[.]')"
                        message: 'the databases mysql and mysql_operator belong to the server and the operator'
                excludeTables:
                  type: array
                  maxItems: 200
                  description: The tables that are left out although a wildcard selects them, each as DATABASE.TABLE.
                  x-kubernetes-list-type: set
                  items:
                    type: string
                    maxLength: 129
                    x-kubernetes-validations:
                      - rule: self.matches('^[^.*`]+[.][^*`]+$')
                        message: 'an excluded table is written as DATABASE.TABLE, without quotes'
                excludeColumns: &columns
                  type: array
                  maxItems: 200
                  description: The columns that are left out of all events, each as DATABASE.TABLE.COLUMN, or DATABASE.*.COLUMN for all tables of a database.
                  x-kubernetes-list-type: set
                  items:
                    type: string
                    maxLength: 194
                    x-kubernetes-validations:
                      - rule: self.matches('^[^.*`]+[.]([*]|[^*`]+)[.][^.*`]+$')
                        message: 'a column is written as DATABASE.TABLE.COLUMN or DATABASE.*.COLUMN, without quotes'
                includeColumns:
                  <<: *columns
                  description: The only columns that are sent of the tables that they name, each as DATABASE.TABLE.COLUMN or DATABASE.*.COLUMN. A table without an entry keeps all columns.
                excludeOperations:
                  type: array
                  maxItems: 5
                  description: The kinds of changes that cause no event.
                  x-kubernetes-list-type: set
                  items: { type: string, enum: [insert, update, delete, truncate, ddl] }
                startAt:
                  type: object
                  description: Where in the binary log a new source begins. Without it, the source begins at the end.
                  x-kubernetes-validations:
                    - rule: '(has(self.oldest) && self.oldest ? 1 : 0) + (has(self.time) ? 1 : 0) + (has(self.afterGtids) ? 1 : 0) == 1'
                      message: 'set exactly one of oldest: true, time and afterGtids'
                  properties:
                    oldest: { type: boolean, description: True to begin with the oldest log that the primary has. }
                    time:
                      type: string
                      format: date-time
                      maxLength: 40
                      pattern: '^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}([.][0-9]+)?(Z|[-+][0-9]{2}:[0-9]{2})$'
                      description: Begin with the first transaction that was committed at this time or later, such as 2026-12-17T04:00:00Z.
                    afterGtids:
                      type: string
                      maxLength: 16384
                      pattern: '^([0-9a-fA-F]{8}(-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}((:[A-Za-z_][A-Za-z0-9_]{0,31})?:[1-9][0-9]*(-[1-9][0-9]*)?)+(,\s*|\s*$))+$'
                      description: A GTID set. The source sends all transactions that are not in it.
                backfill:
                  type: object
                  description: Sends the rows that exist, while the changes go on. The user event_source needs SELECT on their tables.
                  required: [id]
                  properties:
                    id: { type: string, maxLength: 63, pattern: '^[A-Za-z0-9][-._A-Za-z0-9]*$', description: 'Any name. A backfill runs once, and another id starts a new one.' }
                    tables:
                      <<: *tables
                      description: 'Those of the selected tables whose rows are sent, each as DATABASE.TABLE or DATABASE.*. Default: all.'
                replicas: { type: integer, format: int32, minimum: 1, maximum: 3, description: 'The number of pods. One sends the events, and another takes over within 20 s if its node is lost. Default: 1.' }
                sink: &destination
                  type: object
                  description: Where the events are posted.
                  x-kubernetes-validations:
                    - rule: has(self.ref) || (has(self.uri) && self.uri.matches('^https?://[^/]'))
                      message: 'set ref, or a uri that begins with http:// or https://'
                    - rule: "!has(self.ref) || !has(self.uri) || !self.uri.matches('^([A-Za-z][A-Za-z0-9+.-]*:|//)')"
                      message: 'together with ref, uri must be a path'
                  properties:
                    ref:
                      type: object
                      description: A Kubernetes Service, or an object with `status.address.url`, such as a Knative Service or a Broker.
                      required: [apiVersion, kind, name]
                      properties:
                        apiVersion: { type: string, maxLength: 317, pattern: '^([a-z0-9][-.a-z0-9]*/)?v[a-z0-9]+$', description: API version of the object. }
                        kind: { type: string, maxLength: 63, pattern: '^[A-Za-z0-9]+$', description: Kind of the object. }
                        name: { type: string, maxLength: 253, pattern: '^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$', description: Name of the object. }
                        namespace: { type: string, maxLength: 63, description: 'If set, it must be the namespace of this MysqlSource. Use `uri` for a sink elsewhere.' }
                        address: { type: string, maxLength: 253, description: "The name of the entry in the object's `status.addresses` to use. Default: the first." }
                    uri: { type: string, maxLength: 2048, description: 'A URL. With `ref`, it is resolved as a relative URL against that address, so `/in` replaces the whole path.' }
                    CACerts: { type: string, maxLength: 32768, description: "The certificates in PEM of the authorities to trust for HTTPS, beside the public ones. They need not be roots. With them, a Kubernetes Service is reached over HTTPS. Default: those of the object's address." }
                    headersFrom:
                      type: object
                      description: 'A Secret whose keys and values become headers of each request, such as Authorization. It needs the label `mysql.example.com/sink-headers: "true"`.'
                      required: [name]
                      properties:
                        name: { type: string, maxLength: 253, pattern: '^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$', description: Name of the Secret. }
                ceOverrides:
                  type: object
                  description: Changes to every event.
                  properties:
                    extensions:
                      type: object
                      maxProperties: 20
                      additionalProperties: { type: string, maxLength: 256 }
                      description: Extension attributes to add. A name has up to 20 lower-case letters and digits, and is none of the standard attributes.
                      x-kubernetes-validations:
                        - rule: self.all(name, name.matches('^[a-z0-9]{1,20}$'))
                          message: 'an extension has a name of up to 20 lower-case letters and digits'
                        - rule: >-
                            !['id', 'source', 'specversion', 'type', 'subject', 'time', 'data', 'datacontenttype', 'datacontentencoding',
                            'dataschema', 'schemaurl'].exists(name, name in self)
                          message: 'an extension cannot have the name of a standard attribute, such as type or subject'
                delivery:
                  type: object
                  description: Concurrency, retries, and what happens to an event that the sink does not take.
                  properties:
                    concurrency: { type: integer, format: int32, minimum: 1, maximum: 512, description: 'How many requests may be open at once. Default: 1, which sends all events in the order of the log.' }
                    orderBy: { type: string, enum: [Row, Table], description: 'Whose events keep their order with a higher concurrency, and have the same `partitionkey`. Default: Row.' }
                    retry: { type: integer, format: int32, minimum: 0, description: 'How often an event is sent again after a timeout, a network error, or the status 404, 408, 409, 429 or 5xx. Default: without limit.' }
                    backoffPolicy: { type: string, enum: [exponential, linear], description: 'How the wait grows with each retry, up to 30 s. Default: exponential.' }
                    backoffDelay: &duration
                      type: string
                      maxLength: 20
                      description: 'The wait before the first retry, as an ISO 8601 duration. Default: PT0.2S.'
                      x-kubernetes-validations:
                        - rule: self.matches('^PT([0-9]{1,2}H)?([0-9]{1,3}M)?([0-9]{1,4}([.][0-9]{1,3})?S)?$') && self.matches('[1-9]')
                          message: 'write a duration above zero in ISO 8601, such as PT0.5S, PT30S or PT2M'
                    timeout: { <<: *duration, description: 'How long the sink may take to answer, as an ISO 8601 duration. Default: PT30S.' }
                    deadLetterSink: { <<: *destination, description: 'Gets the events that the sink has refused, or whose retries are used up. Without it, such an event stops the source.' }
            status:
              type: object
              description: Observed state of the source. Written by the operator only. Fields marked Internal are its bookkeeping, which your scripts and tools should not read.
              # to Flux and other users of kstatus, an object without a status is healthy
              default: { observedGeneration: -1 }
              properties:
                observedGeneration: { type: integer, format: int64, description: The generation that this status refers to. }
                observedSkip: { type: string, description: Internal. The value of the annotation mysql.example.com/skip that this status refers to. }
                sinkUri: { type: string, description: The URL of the sink. }
                deadLetterSinkUri: { type: string, description: The URL of the dead-letter sink. }
                startedAt: { type: string, format: date-time, description: 'When the source was first seen to have a position. Without spec.startAt, it sends the changes that were committed since.' }
                lagSeconds: { type: integer, format: int32, description: 'The age of the oldest transaction that is being delivered, rounded down to 0, 10, 30, 60, 300, 900, 3600, 21600 or 86400. Absent while the pod does not read the log.' }
                warnings:
                  type: array
                  description: What needs attention although the source runs, such as names in the spec that match nothing, and changes without events.
                  items: { type: string }
                ceAttributes:
                  type: array
                  description: The kinds of events that the source sends.
                  items:
                    type: object
                    properties:
                      type: { type: string, description: The attribute type of the events. }
                      source: { type: string, description: The attribute source of the events. }
                conditions:
                  type: array
                  description: The conditions are Ready, SinkProvided and, with spec.backfill, Backfilled.
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, reason, message, lastTransitionTime]
                    properties:
                      type: { type: string, description: The type of the condition. }
                      status: { type: string, enum: ["True", "False", Unknown], description: The status of the condition. }
                      reason: { type: string, description: Machine-readable reason. }
                      message: { type: string, description: Human-readable message. }
                      observedGeneration: { type: integer, format: int64, description: The generation that the condition refers to. }
                      lastTransitionTime: { type: string, format: date-time, description: When status changed last. }
