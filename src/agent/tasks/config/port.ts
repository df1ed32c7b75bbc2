/** What the agent needs to give a running server a changed spec.config. */

export interface Stamp {
  /** Of spec.config. */
  readonly digest: string;
  /** Of the image and the memory limit that it is meant for. */
  readonly pods: string;
}

/** The part of the shared my.cnf that comes from spec.config (src/mysql/config/config.ts). */
export interface SpecConfig {
  readonly stamp: Stamp | undefined;
  readonly entries: readonly string[];
}

/** What mysqld would start with. Names have underscores. */
export interface DryRun {
  /** The whole option file of this member. */
  readonly lines: readonly string[];
  /** Each option of this server, with its value if it shows one. */
  readonly options: ReadonlyMap<string, string | undefined>;
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
}

export type SetResult =
  /** `adjusted`: with a warning. `busy`: the server cannot take it just now. */
  | { readonly is: 'set' | 'adjusted' | 'busy' | 'unknown' | 'static' }
  | { readonly is: 'refused'; readonly why: string };

/** Undefined stands for the default. */
export type Assignments = Readonly<Record<string, string | undefined>>;

export interface ConfigPort {
  /** In the ConfigMap. */
  wanted(): SpecConfig;
  /** What each start of mysqld in this pod gets. Undefined before the first. */
  kept(): SpecConfig | undefined;
  keep(config: SpecConfig): void;

  /** With these entries in place of the kept ones. */
  dryRun(entries: readonly string[]): Promise<DryRun>;
  /** As the mysqld of the last dry run must get them. */
  respell(entries: readonly string[]): Promise<readonly string[]>;
  /** Why a stricter check refuses the entries of the last dry run. It also checks some paths. */
  validate(): Promise<string | undefined>;
  /** Bytes, of the server's container. */
  memoryLimit(): Promise<number | undefined>;

  /** Differs after each start of mysqld. Rejects unless the server answers. */
  serverStart(): Promise<string>;
  /** Whether the variable came with INSTALL COMPONENT or INSTALL PLUGIN. */
  isInstalled(name: string): Promise<boolean>;
  /** In one statement. Not persisted: that would outlive the pod, and win over spec.config. */
  setGlobal(assignments: Assignments): Promise<SetResult>;

  /** These two need no new connection. */
  isOutOfConnections(): Promise<boolean>;
  /** Never lowers it. */
  raiseMaxConnections(limit: number): Promise<void>;
}
