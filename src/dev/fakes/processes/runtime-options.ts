/** Declares the options that apply to all pods that run as local processes. */
import type { Installation } from './mysql-installation.ts';

export interface ProcessesOptions {
  readonly installation: Installation;
  /**
   * The directory for the pods' runtime files. Its path must be short, because a Unix socket's path is
   * limited to 107 bytes.
   */
  readonly folder: string;
  /** The directory that holds the data of volume claims. */
  readonly volumes: string;
  /** Replaces cluster DNS names with local addresses in an environment variable or a mounted URL. */
  readonly resolve: (text: string) => string;
  /** Returns a local port that forwards connections to the pods of a Service. */
  readonly reach?: (namespace: string, service: string) => Promise<number>;
  /**
   * The cgroups that give mysqld containers a real memory limit, by pod name. `mount` replaces the
   * container's /sys/fs/cgroup, and `processes` is the path of cgroup.procs.
   */
  readonly cgroups?: Readonly<Record<string, { readonly mount: string; readonly processes: string }>>;
  /** Returns additional environment variables for a container of this name. */
  readonly env: (container: string) => Readonly<Record<string, string>>;
}
