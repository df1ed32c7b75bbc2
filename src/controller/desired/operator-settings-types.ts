/** Defines the inputs, other than the Mysql, from which its owned objects are built. */

/** The operator-wide settings that are needed, besides the Mysql itself, to build its owned objects. */
export interface DesiredSettings {
  /** Where the agent in a member's pod posts its notifications: `http://host[:port]/path`. */
  readonly notifyUrl: string;
  /** The URL to which a member's agent posts when the binary log has new transactions to archive. */
  readonly archiveUrl: string;
  /** The pod's scripts by file name (src/mysql/scripts). */
  readonly scripts: Readonly<Record<string, string>>;
  /** Whether an elected primary may move the role labels itself (docs/adr/0027). */
  readonly memberRouting?: boolean;
  /** The HTTP proxy environment variables for Jobs (src/backup/job/read-http-proxy-settings.ts). */
  readonly jobProxy?: Readonly<Record<string, string | undefined>> | undefined;
  readonly podDefaults?: PodDefaults | undefined;
  /** The namespace in which the operator runs. */
  readonly namespace?: string;
  /** The DNS domain of the Kubernetes cluster. The default is cluster.local. */
  readonly clusterDomain?: string | undefined;
  /** Generates a random password of letters, digits and a dash. */
  readonly newPassword: () => string;
}

/**
 * The number of members: the StatefulSet's `replicas` and, during hibernation or sleep, the count to restore
 * afterwards (`sizeBeforeStop`).
 */
export interface Membership {
  readonly replicas: number;
  readonly sizeBeforeStop?: number;
}

/**
 * The installation's defaults for pod settings that a Mysql does not specify. Changing them restarts no
 * member.
 */
export interface PodDefaults {
  /** If true, pods specify no uid or gid, so that the platform can assign them. */
  readonly platformIds?: boolean | undefined;
  readonly exporterImage?: string | undefined;
  /** An obsolete setting for the pooler's image. It has no effect, and is read only to report that. */
  readonly poolerImage?: string | undefined;
  /** The names of pull Secrets for the operator's image. They are added to those of the Mysql. */
  readonly imagePullSecrets?: readonly string[] | undefined;
}
