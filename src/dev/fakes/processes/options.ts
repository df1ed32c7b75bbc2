/** What the processes of all pods have in common. */
import type { Installation } from './installation.ts';

export interface ProcessesOptions {
  readonly installation: Installation;
  /** For what the pods write at run time. Its path must be short: that of a socket has at most 107 bytes. */
  readonly folder: string;
  /** Where the data of claims lie. */
  readonly volumes: string;
  /** Puts addresses in place of names. */
  readonly resolve: (text: string) => string;
  /** A port of this machine that follows the selector of a Service. */
  readonly reach?: (namespace: string, service: string) => Promise<number>;
  /** Real memory limits for the container mysqld, by pod: its /sys/fs/cgroup, and its cgroup.procs. */
  readonly cgroups?: Readonly<Record<string, { readonly mount: string; readonly processes: string }>>;
  /** More variables for all containers. */
  readonly env: () => Readonly<Record<string, string>>;
}
