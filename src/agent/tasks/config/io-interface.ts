/** Defines the types and operations for applying a changed spec.config to a running server. */

export interface ConfigStamp {
  /** The digest of spec.config. */
  readonly digest: string;
  /** The digest of the image and the memory limit for which this configuration is intended. */
  readonly pods: string;
}

/** The part of the shared my.cnf that comes from spec.config (src/mysql/config/my-cnf.ts). */
export interface SpecConfig {
  readonly stamp: ConfigStamp | undefined;
  readonly entries: readonly string[];
}

/**
 * The configuration that mysqld would start with, as found by a dry run. Option names use underscores instead
 * of dashes.
 */
export interface DryRun {
  /** The whole option file of this member. */
  readonly lines: readonly string[];
  /** Every option that this mysqld supports, with its value if the dry run prints one. */
  readonly options: ReadonlyMap<string, string | undefined>;
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
}

export type SetResult =
  /**
   * `adjusted` means that the variable was set with a warning, and `busy` that the failure is temporary. An
   * `unknown` variable does not exist, and a `static` one needs a restart.
   */
  | { readonly is: 'set' | 'adjusted' | 'busy' | 'unknown' | 'static' }
  | { readonly is: 'refused'; readonly why: string };

/** New values of system variables, by name. An undefined value resets the variable to its default. */
export type Assignments = Readonly<Record<string, string | undefined>>;

export interface ConfigPort {
  /** Returns the desired configuration from the ConfigMap. */
  wanted(): SpecConfig;
  /**
   * Returns the configuration that is saved in this pod for each start of mysqld, or undefined before the
   * first start.
   */
  kept(): SpecConfig | undefined;
  keep(config: SpecConfig): void;

  /** Does a dry run of mysqld with these entries in place of the saved spec.config. */
  dryRun(entries: readonly string[]): Promise<DryRun>;
  /**
   * Rewrites option lines into the spelling that this mysqld accepts, using the option list of the last dry
   * run.
   */
  respell(entries: readonly string[]): Promise<readonly string[]>;
  /**
   * Runs a stricter check, which also covers some paths, on the entries of the last dry run. Returns the
   * error, if any.
   */
  validate(): Promise<string | undefined>;
  /** Returns the memory limit of the server's container in bytes, if it has one. */
  memoryLimit(): Promise<number | undefined>;

  /** Returns an id that changes with each start of mysqld. Rejects if the server does not respond. */
  serverStart(): Promise<string>;
  /** Returns true if the variable was added by INSTALL COMPONENT or INSTALL PLUGIN. */
  isInstalled(name: string): Promise<boolean>;
  /**
   * Sets the variables in one SET GLOBAL statement. SET PERSIST is avoided, because its values would outlive
   * the pod and override spec.config.
   */
  setGlobal(assignments: Assignments): Promise<SetResult>;

  /**
   * Returns true if the server has reached max_connections. Like `raiseMaxConnections`, this needs no new
   * connection.
   */
  isOutOfConnections(): Promise<boolean>;
  /** Sets max_connections to `limit`, unless it is already higher. */
  raiseMaxConnections(limit: number): Promise<void>;
}
