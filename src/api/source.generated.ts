// Generated from crds/mysqlsource.yaml by `npm run generate`: do not edit.

/**
 * Desired state of the source.
 */
export interface MysqlSourceSpec {
  /**
   * The Mysql whose changes are sent. It must be in the namespace of this MysqlSource.
   */
  mysql: {
    /**
     * Name of the Mysql.
     */
    name: string;
  };
  /**
   * The tables whose changes are sent, each as DATABASE.TABLE, or DATABASE.* for all tables of a database. A wildcard leaves out the working tables of undo, pt-online-schema-change and gh-ost.
   *
   * @minItems 1
   * @maxItems 200
   */
  tables: string[];
  /**
   * The tables that are left out although a wildcard selects them, each as DATABASE.TABLE.
   *
   * @maxItems 200
   */
  excludeTables?: string[];
  /**
   * The columns that are left out of all events, each as DATABASE.TABLE.COLUMN, or DATABASE.*.COLUMN for all tables of a database.
   *
   * @maxItems 200
   */
  excludeColumns?: string[];
  /**
   * The only columns that are sent of the tables that they name, each as DATABASE.TABLE.COLUMN or DATABASE.*.COLUMN. A table without an entry keeps all columns.
   *
   * @maxItems 200
   */
  includeColumns?: string[];
  /**
   * The kinds of changes that cause no event.
   *
   * @maxItems 5
   */
  excludeOperations?: ("insert" | "update" | "delete" | "truncate" | "ddl")[];
  /**
   * Where in the binary log a new source begins. Without it, the source begins at the end.
   */
  startAt?: {
    /**
     * True to begin with the oldest log that the primary has.
     */
    oldest?: boolean;
    /**
     * Begin with the first transaction that was committed at this time or later, such as 2026-12-17T04:00:00Z.
     */
    time?: string;
    /**
     * A GTID set. The source sends all transactions that are not in it.
     */
    afterGtids?: string;
  };
  /**
   * Sends the rows that exist, while the changes go on. The user event_source needs SELECT on their tables.
   */
  backfill?: {
    /**
     * Any name. A backfill runs once, and another id starts a new one.
     */
    id: string;
    /**
     * Those of the selected tables whose rows are sent, each as DATABASE.TABLE or DATABASE.*. Default: all.
     *
     * @minItems 1
     * @maxItems 200
     */
    tables?: string[];
  };
  /**
   * The number of pods. One sends the events, and another takes over within 20 s if its node is lost. Default: 1.
   */
  replicas?: number;
  /**
   * Where the events are posted.
   */
  sink: {
    /**
     * A Kubernetes Service, or an object with `status.address.url`, such as a Knative Service or a Broker.
     */
    ref?: {
      /**
       * API version of the object.
       */
      apiVersion: string;
      /**
       * Kind of the object.
       */
      kind: string;
      /**
       * Name of the object.
       */
      name: string;
      /**
       * If set, it must be the namespace of this MysqlSource. Use `uri` for a sink elsewhere.
       */
      namespace?: string;
      /**
       * The name of the entry in the object's `status.addresses` to use. Default: the first.
       */
      address?: string;
    };
    /**
     * A URL. With `ref`, it is resolved as a relative URL against that address, so `/in` replaces the whole path.
     */
    uri?: string;
    /**
     * The certificates in PEM of the authorities to trust for HTTPS, beside the public ones. They need not be roots. With them, a Kubernetes Service is reached over HTTPS. Default: those of the object's address.
     */
    CACerts?: string;
    /**
     * A Secret whose keys and values become headers of each request, such as Authorization. It needs the label `mysql.example.com/sink-headers: "true"`.
     */
    headersFrom?: {
      /**
       * Name of the Secret.
       */
      name: string;
    };
  };
  /**
   * Changes to every event.
   */
  ceOverrides?: {
    /**
     * Extension attributes to add. A name has up to 20 lower-case letters and digits, and is none of the standard attributes.
     */
    extensions?: {
      [k: string]: string;
    };
  };
  /**
   * Concurrency, retries, and what happens to an event that the sink does not take.
   */
  delivery?: {
    /**
     * How many requests may be open at once. Default: 1, which sends all events in the order of the log.
     */
    concurrency?: number;
    /**
     * Whose events keep their order with a higher concurrency, and have the same `partitionkey`. Default: Row.
     */
    orderBy?: "Row" | "Table";
    /**
     * How often an event is sent again after a timeout, a network error, or the status 404, 408, 409, 429 or 5xx. Default: without limit.
     */
    retry?: number;
    /**
     * How the wait grows with each retry, up to 30 s. Default: exponential.
     */
    backoffPolicy?: "exponential" | "linear";
    /**
     * The wait before the first retry, as an ISO 8601 duration. Default: PT0.2S.
     */
    backoffDelay?: string;
    /**
     * How long the sink may take to answer, as an ISO 8601 duration. Default: PT30S.
     */
    timeout?: string;
    /**
     * Gets the events that the sink has refused, or whose retries are used up. Without it, such an event stops the source.
     */
    deadLetterSink?: {
      /**
       * A Kubernetes Service, or an object with `status.address.url`, such as a Knative Service or a Broker.
       */
      ref?: {
        /**
         * API version of the object.
         */
        apiVersion: string;
        /**
         * Kind of the object.
         */
        kind: string;
        /**
         * Name of the object.
         */
        name: string;
        /**
         * If set, it must be the namespace of this MysqlSource. Use `uri` for a sink elsewhere.
         */
        namespace?: string;
        /**
         * The name of the entry in the object's `status.addresses` to use. Default: the first.
         */
        address?: string;
      };
      /**
       * A URL. With `ref`, it is resolved as a relative URL against that address, so `/in` replaces the whole path.
       */
      uri?: string;
      /**
       * The certificates in PEM of the authorities to trust for HTTPS, beside the public ones. They need not be roots. With them, a Kubernetes Service is reached over HTTPS. Default: those of the object's address.
       */
      CACerts?: string;
      /**
       * A Secret whose keys and values become headers of each request, such as Authorization. It needs the label `mysql.example.com/sink-headers: "true"`.
       */
      headersFrom?: {
        /**
         * Name of the Secret.
         */
        name: string;
      };
    };
  };
}

/**
 * Observed state of the source. Written by the operator only. Fields marked Internal are its bookkeeping, which your scripts and tools should not read.
 */
export interface MysqlSourceStatus {
  /**
   * The generation that this status refers to.
   */
  observedGeneration?: number;
  /**
   * Internal. The value of the annotation mysql.example.com/skip that this status refers to.
   */
  observedSkip?: string;
  /**
   * The URL of the sink.
   */
  sinkUri?: string;
  /**
   * The URL of the dead-letter sink.
   */
  deadLetterSinkUri?: string;
  /**
   * When the source was first seen to have a position. Without spec.startAt, it sends the changes that were committed since.
   */
  startedAt?: string;
  /**
   * The age of the oldest transaction that is being delivered, rounded down to 0, 10, 30, 60, 300, 900, 3600, 21600 or 86400. Absent while the pod does not read the log.
   */
  lagSeconds?: number;
  /**
   * What needs attention although the source runs, such as names in the spec that match nothing, and changes without events.
   */
  warnings?: string[];
  /**
   * The kinds of events that the source sends.
   */
  ceAttributes?: {
    /**
     * The attribute type of the events.
     */
    type?: string;
    /**
     * The attribute source of the events.
     */
    source?: string;
  }[];
  /**
   * The conditions are Ready, SinkProvided and, with spec.backfill, Backfilled.
   */
  conditions?: {
    /**
     * The type of the condition.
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
