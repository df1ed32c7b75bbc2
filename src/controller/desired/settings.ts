/** What the desired objects need to know besides the Mysql. */
export interface DesiredSettings {
  /** Where the agent in a member's pod posts its notifications: `http://host[:port]/path`. */
  readonly notifyUrl: string;
  /** Where it posts that the binary log has something to archive. */
  readonly archiveUrl: string;
  /** The pod's scripts by file name (src/mysql/scripts). */
  readonly scripts: Readonly<Record<string, string>>;
  /** Whether an elected primary may move the role labels itself (docs/adr/0027). */
  readonly memberRouting?: boolean;
  /** The proxy variables of the Jobs (src/backup/job/proxy.ts). */
  readonly jobProxy?: Readonly<Record<string, string | undefined>> | undefined;
  readonly podDefaults?: PodDefaults | undefined;
  /** The operator's own. */
  readonly namespace?: string;
  /** The DNS domain of the Kubernetes cluster. Undefined: cluster.local. */
  readonly clusterDomain?: string | undefined;
  /** A fresh random password of letters, digits and a dash. */
  readonly newPassword: () => string;
}

/** How many members the StatefulSet has (replicas) and, while it has none, how many it will have again (sizeBeforeStop). */
export interface Membership {
  readonly replicas: number;
  readonly sizeBeforeStop?: number;
}

/** What the installer has chosen for pods whose Mysql is silent about it. A change restarts no member. */
export interface PodDefaults {
  /** Pods name no uid and gid. */
  readonly platformIds?: boolean | undefined;
  readonly exporterImage?: string | undefined;
  /** Unused, and reported as such. */
  readonly poolerImage?: string | undefined;
  /** Names of Secrets for the operator's image. They are added to the Mysql's own. */
  readonly imagePullSecrets?: readonly string[] | undefined;
}
