/**
 * Reads and validates the environment variables of the reconciler, the archiver, the resync and the watcher
 * at startup.
 */
import { parseArgs } from 'node:util';
import type { ApiAccess } from '../kubernetes/credentials.ts';
import { messageOf } from '../util/error-message.ts';

/** The settings that the reconciler and the archiver share as servers of CloudEvents. */
interface ServingConfig extends ApiAccess {
  readonly port: number;
  readonly logLevel: string;
  readonly replyBudget: number;
  readonly reconcileDeadline: number;
  readonly drainDeadline: number;
  readonly concurrency: number;
  readonly reservedWorkers: number;
  readonly requeueAfter: number;
  readonly maxRequeues: number;
  readonly instance: string;
}

export interface Config extends ServingConfig {
  /**
   * The URL to which members post notifications for the reconciler. It is written to each Mysql's ConfigMap.
   */
  readonly notifyUrl: string;
  /**
   * The URL to which a primary's agent posts requests for binlog archiving. It is written to each Mysql's
   * ConfigMap.
   */
  readonly archiveUrl: string;
  /**
   * The operator's own image, which agents, Jobs, doorbells and poolers run. If undefined, it is read from
   * the reconciler's pod.
   */
  readonly image: string | undefined;
  readonly namespace: string;
  /**
   * True if the agent of an elected primary may update the role labels itself.
   *
   * Legacy (data of 78f6dde): Manifests of that release do not grant the RBAC permissions that member routing
   * needs, so it is off unless MEMBER_ROUTING is set.
   */
  readonly memberRouting: boolean;
  /** The values of HTTP_PROXY, HTTPS_PROXY and NO_PROXY for Jobs. Absent if none is configured. */
  readonly jobProxy?: Environment;
  readonly podDefaults: {
    readonly platformIds: boolean;
    readonly exporterImage: string | undefined;
    readonly poolerImage: string | undefined;
    readonly imagePullSecrets: readonly string[];
  };
  /** The value of CLUSTER_DOMAIN: the DNS domain of the Kubernetes cluster, such as cluster.local. */
  readonly clusterDomain: string | undefined;
}

export interface ArchiveConfig extends ServingConfig {
  /** The URL of the reconciler. */
  readonly notifyUrl: URL;
  readonly policy: StorePolicy;
}

/**
 * The object stores that the operator's administrator allows the archiver to access. Each endpoint is a URL
 * origin, or `aws` for all of Amazon S3.
 */
export interface StorePolicy {
  /** The only endpoints that any Mysql may use. An empty list allows all endpoints. */
  readonly allowedEndpoints: readonly string[];
  /** The endpoints, besides Amazon S3, at which the archiver may use its own cloud identity. */
  readonly identityEndpoints: readonly string[];
  /**
   * The buckets for which the archiver may use its own cloud identity, as `bucket` or `bucket/prefix`. An
   * empty list allows all buckets.
   */
  readonly identityBuckets: readonly string[];
}

/** The entry in a list of endpoints that matches all endpoints of Amazon S3. */
export const AMAZON = 'aws';

export interface ResyncConfig extends ApiAccess {
  readonly logLevel: string;
  /** The URL of the reconciler, to which the resync posts its events. */
  readonly sink: URL;
  /** The URL of the archiver, or undefined if none is installed. */
  readonly archiveSink: URL | undefined;
  /**
   * Additional CloudEvents extensions for each event, from K_CE_OVERRIDES as a Knative SinkBinding sets it.
   */
  readonly extensions: Readonly<Record<string, string>>;
  readonly period: number;
  readonly concurrency: number;
  readonly deadline: number;
}

export interface WatcherConfig extends ApiAccess {
  readonly port: number;
  readonly logLevel: string;
  /** The URL of the reconciler, to which the watcher posts its events. */
  readonly sink: URL;
}

/**
 * Thrown for an invalid environment variable or argument. The message names it and describes the valid
 * values.
 */
export class InvalidConfig extends Error {
  override readonly name = 'InvalidConfig';
}

type Environment = Readonly<Record<string, string | undefined>>;
interface NumberVariable {
  readonly value: number;
  readonly min: number;
  readonly max: number;
  readonly meaning: string;
}

/** The reconciler's numeric environment variables, each with its default, its bounds and its help text. */
const RECONCILER_NUMBERS = {
  PORT: { value: 8_080, min: 0, max: 65_535, meaning: 'TCP port to listen on; 0 chooses a free port' },
  REPLY_BUDGET_MS: {
    value: 2_000,
    min: 1,
    max: 60_000,
    meaning: 'how long a sender waits for its reconcile before it gets a 204 response anyway',
  },
  PASS_DEADLINE_MS: {
    value: 20_000,
    min: 100,
    max: 600_000,
    meaning: 'timeout of one reconcile or archive run',
  },
  DRAIN_DEADLINE_MS: {
    value: 25_000,
    min: 0,
    max: 600_000,
    meaning: 'how long SIGTERM waits for work in progress',
  },
  CONCURRENCY: { value: 16, min: 1, max: 1_000, meaning: 'Mysqls processed concurrently' },
  RESERVED_WORKERS: {
    value: 4,
    min: 0,
    max: 1_000,
    meaning: 'workers beyond CONCURRENCY, for namespaces that have no busy worker',
  },
  LOOK_AGAIN_MS: {
    value: 500,
    min: 10,
    max: 60_000,
    meaning: 'initial requeue delay while a change is in progress',
  },
  MOST_LOOKS: {
    value: 240,
    min: 0,
    max: 100_000,
    meaning: 'maximum consecutive requeues without an event',
  },
} as const satisfies Record<string, NumberVariable>;

/**
 * The archiver's numeric environment variables. Its timeouts are longer than the reconciler's, because a
 * sender waits until the binary log is uploaded. Its concurrency is lower, because each upload needs memory.
 */
const ARCHIVE_NUMBERS = {
  ...RECONCILER_NUMBERS,
  REPLY_BUDGET_MS: {
    value: 50_000,
    min: 1,
    max: 60_000,
    meaning: 'how long a sender waits before it gets a 202 response while archiving continues',
  },
  PASS_DEADLINE_MS: { ...RECONCILER_NUMBERS.PASS_DEADLINE_MS, value: 600_000 },
  DRAIN_DEADLINE_MS: { ...RECONCILER_NUMBERS.DRAIN_DEADLINE_MS, value: 50_000 },
  CONCURRENCY: { ...RECONCILER_NUMBERS.CONCURRENCY, value: 4 },
} as const satisfies Record<string, NumberVariable>;

const RESYNC_NUMBERS = {
  RESYNC_PERIOD_MINUTES: {
    value: 5,
    min: 1,
    max: 60,
    meaning: 'period of the CronJob; each run covers its share of the hourly full resync',
  },
  RESYNC_CONCURRENCY: { value: 16, min: 1, max: 1_000, meaning: 'events posted concurrently' },
  RESYNC_DEADLINE_MS: {
    value: 220_000,
    min: 1_000,
    max: 3_600_000,
    meaning: 'timeout of one resync run',
  },
} as const satisfies Record<string, NumberVariable>;

const WATCHER_NUMBERS = { PORT: RECONCILER_NUMBERS.PORT } as const;

const LEVELS = ['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent'];

/**
 * Reads the reconciler's configuration, or throws InvalidConfig. `namespace` is the pod's namespace, or
 * undefined outside a pod.
 */
export function readConfig(env: Environment, namespace: string | undefined): Config {
  const service = env.K_SERVICE || OPERATOR;
  return {
    ...serving(env, RECONCILER_NUMBERS, service),
    notifyUrl: serviceUrl(env, 'NUDGE_URL', service, namespace),
    archiveUrl: serviceUrl(env, 'ARCHIVE_URL', service + ARCHIVE, namespace),
    image: env.OPERATOR_IMAGE || undefined,
    namespace: namespace || OPERATOR,
    memberRouting: isTrue(env, 'MEMBER_ROUTING'),
    ...jobProxy(env),
    podDefaults: {
      platformIds: isTrue(env, 'PLATFORM_IDS'),
      exporterImage: env.EXPORTER_IMAGE || undefined,
      poolerImage: env.POOLER_IMAGE || undefined,
      imagePullSecrets: pullSecrets(env),
    },
    clusterDomain: clusterDomain(env),
  };
}

function pullSecrets({ POD_IMAGE_PULL_SECRETS: text = '' }: Environment): readonly string[] {
  const names = text.trim() ? text.split(',').map((name) => name.trim()) : [];
  if (names.every((name) => /^[a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?$/.test(name))) return [...new Set(names)];
  throw new InvalidConfig(
    `POD_IMAGE_PULL_SECRETS must be names of Secrets with commas between them, not ${JSON.stringify(text)}`,
  );
}

function clusterDomain({ CLUSTER_DOMAIN: text }: Environment): string | undefined {
  if (!text) return undefined;
  if (/^([\w-]+[.])*[\w-]+[.]?$/.test(text)) return text.replace(/[.]$/, '').toLowerCase();
  throw new InvalidConfig(
    `CLUSTER_DOMAIN must be a DNS name like cluster.local, not ${JSON.stringify(text)}`,
  );
}

/**
 * Reads the proxy settings for Jobs from the JOB_* variables. The reconciler's own proxy settings are not
 * passed on, because an injected URL may hold a password, and users of a Mysql's namespace can read its Jobs.
 */
function jobProxy(env: Environment): Pick<Config, 'jobProxy'> {
  const set = ['HTTP_PROXY', 'HTTPS_PROXY', 'NO_PROXY'].filter((name) => env[`JOB_${name}`]);
  return set.length ? { jobProxy: Object.fromEntries(set.map((name) => [name, env[`JOB_${name}`]])) } : {};
}

/**
 * Reads the archiver's configuration, or throws InvalidConfig. `namespace` is the pod's namespace, or
 * undefined outside a pod.
 */
export function readArchiveConfig(env: Environment, namespace: string | undefined): ArchiveConfig {
  const service = env.K_SERVICE || OPERATOR + ARCHIVE;
  const notifyUrl = serviceUrl(env, 'NUDGE_URL', service.replace(new RegExp(`${ARCHIVE}$`), ''), namespace);
  return {
    ...serving(env, ARCHIVE_NUMBERS, service),
    notifyUrl: new URL(notifyUrl),
    policy: readStorePolicy(env),
  };
}

/** Reads which endpoints and buckets the archiver may access. Throws InvalidConfig for a malformed entry. */
export function readStorePolicy(env: Environment): StorePolicy {
  const list = (name: string, what: string, parse: (entry: string) => string | undefined): string[] =>
    (env[name]?.trim() ? env[name].split(',') : []).map((entry) => {
      const parsed = parse(entry.trim());
      if (parsed) return parsed;
      throw new InvalidConfig(`${name} must list ${what}, separated by commas, not ${JSON.stringify(entry)}`);
    });
  const endpoints = (name: string): string[] =>
    list(name, `addresses like https://s3.example.com, or ${AMAZON}`, (entry) => {
      if (entry === AMAZON) return entry;
      return /^https?:\/\/[^/\\?#@*\s]+\/?$/.test(entry) ? URL.parse(entry)?.origin : undefined;
    });
  return {
    allowedEndpoints: endpoints('ALLOWED_ENDPOINTS'),
    identityEndpoints: endpoints('IDENTITY_ENDPOINTS'),
    identityBuckets: list(
      'IDENTITY_BUCKETS',
      'buckets like backups or backups/prefix',
      (entry) => /^[\w.-]+(\/[^*\n]*)?$/.exec(entry)?.[0],
    ),
  };
}

/**
 * The default name of the reconciler's Service and of its namespace. The archiver's name adds a suffix to it.
 */
const OPERATOR = 'mysql-operator';
const ARCHIVE = '-archive';

/** Returns the URL in the environment variable `variable`, or by default the in-cluster URL of `service`. */
function serviceUrl(
  env: Environment,
  variable: string,
  service: string,
  namespace: string | undefined,
): string {
  const url = env[variable] || `http://${service}.${namespace || OPERATOR}.svc/`;
  httpUrl(variable, url, ['http:'], 'an http:// address (the pods post without TLS)');
  return url;
}

/**
 * Reads the settings that the reconciler and the archiver share. `instance` names this process if HOSTNAME is
 * not set.
 */
function serving(
  env: Environment,
  table: Readonly<Record<keyof typeof RECONCILER_NUMBERS, NumberVariable>>,
  instance: string,
): ServingConfig {
  const number = numbersFrom(env, table);
  return {
    ...apiAccess(env),
    port: number('PORT'),
    logLevel: logLevel(env),
    replyBudget: number('REPLY_BUDGET_MS'),
    reconcileDeadline: number('PASS_DEADLINE_MS'),
    drainDeadline: number('DRAIN_DEADLINE_MS'),
    concurrency: number('CONCURRENCY'),
    reservedWorkers: number('RESERVED_WORKERS'),
    requeueAfter: number('LOOK_AGAIN_MS'),
    maxRequeues: number('MOST_LOOKS'),
    instance: env.HOSTNAME || instance,
  };
}

/** Reads the resync's configuration, or throws InvalidConfig. */
export function readResyncConfig(env: Environment): ResyncConfig {
  const number = numbersFrom(env, RESYNC_NUMBERS);
  return {
    ...apiAccess(env),
    logLevel: logLevel(env),
    sink: httpUrl('K_SINK', env.K_SINK ?? '', ['http:', 'https:'], "the function's address"),
    archiveSink: env.ARCHIVE_SINK
      ? httpUrl('ARCHIVE_SINK', env.ARCHIVE_SINK, ['http:', 'https:'], "the archiver's address")
      : undefined,
    extensions: overrides(env.K_CE_OVERRIDES || '{}'),
    period: number('RESYNC_PERIOD_MINUTES'),
    concurrency: number('RESYNC_CONCURRENCY'),
    deadline: number('RESYNC_DEADLINE_MS'),
  };
}

/** Reads the watcher's configuration, or throws InvalidConfig. */
export const readWatcherConfig = (env: Environment): WatcherConfig => ({
  ...apiAccess(env),
  port: numbersFrom(env, WATCHER_NUMBERS)('PORT'),
  logLevel: logLevel(env),
  sink: httpUrl('K_SINK', env.K_SINK ?? '', ['http:', 'https:'], "the reconciler's URL"),
});

const apiAccess = (env: Environment): ApiAccess => ({
  kubeconfig: env.KUBECONFIG || undefined,
  apiHost: env.KUBERNETES_SERVICE_HOST || undefined,
  apiPort: env.KUBERNETES_SERVICE_PORT || '443',
  accountFolder: env.SERVICE_ACCOUNT_FOLDER || undefined,
});

const numbersFrom =
  <Name extends string>(env: Environment, table: Readonly<Record<Name, NumberVariable>>) =>
  (name: Name): number => {
    const { value, min, max } = table[name];
    const text = env[name];
    if (!text?.trim()) return value;
    const given = Number(text);
    if (Number.isInteger(given) && given >= min && given <= max) return given;
    throw new InvalidConfig(
      `${name} must be a whole number from ${min} to ${max}, not ${JSON.stringify(text)}`,
    );
  };

function isTrue(env: Environment, name: string): boolean {
  const text = env[name] || 'false';
  if (text === 'true' || text === 'false') return text === 'true';
  throw new InvalidConfig(`${name} must be true or false, not ${JSON.stringify(text)}`);
}

function logLevel(env: Environment): string {
  const level = env.LOG_LEVEL || 'info';
  if (LEVELS.includes(level)) return level;
  throw new InvalidConfig(`LOG_LEVEL must be one of ${LEVELS.join(', ')}, not ${JSON.stringify(level)}`);
}

function httpUrl(name: string, text: string, protocols: readonly string[], meaning: string): URL {
  const url = URL.parse(text);
  if (url && protocols.includes(url.protocol)) return url;
  throw new InvalidConfig(`${name} must be ${meaning}, not ${JSON.stringify(text)}`);
}

/** Parses K_CE_OVERRIDES, which a Knative SinkBinding sets to `{"extensions": {"name": "value"}}`. */
function overrides(text: string): Readonly<Record<string, string>> {
  try {
    const parsed: unknown = JSON.parse(text);
    const extensions =
      typeof parsed === 'object' && parsed && 'extensions' in parsed ? parsed.extensions : {};
    return Object.fromEntries(Object.entries(extensions ?? {}).map(([key, value]) => [key, String(value)]));
  } catch (cause) {
    throw new InvalidConfig(
      `K_CE_OVERRIDES must be JSON like {"extensions": {}}, not ${JSON.stringify(text)}`,
      { cause },
    );
  }
}

/** The name and help text of an environment variable. The text ends with the default in parentheses. */
export type Variable = readonly [name: string, meaning: string];

export const help = (lines: readonly Variable[]): string =>
  lines.map(([name, meaning]) => `  ${name.padEnd(22)} ${meaning}`).join('\n');
const numberLines = (table: Readonly<Record<string, NumberVariable>>) =>
  Object.entries(table).map(([name, { value, meaning }]): Variable => [name, `${meaning} (${value})`]);
const COMMON = [
  ['LOG_LEVEL', `minimum log level: ${LEVELS.join(', ')} (info)`],
  ['KUBECONFIG', 'the kubeconfig file to use outside a pod (~/.kube/config)'],
  [
    'SERVICE_ACCOUNT_FOLDER',
    'where the service account is mounted in a pod (/var/run/secrets/kubernetes.io/serviceaccount)',
  ],
] as const;

export const reconcilerVariables = (): readonly Variable[] => [
  ...numberLines(RECONCILER_NUMBERS),
  [
    'MEMBER_ROUTING',
    'if true, as in the manifests, an elected primary updates the role labels itself (false)',
  ],
  [
    'OPERATOR_IMAGE',
    "the operator's own image, for member agents, Jobs, doorbells and poolers (this pod's image)",
  ],
  [
    'POD_IMAGE_PULL_SECRETS',
    "Secrets in each Mysql's namespace with which its pods pull the operator's image, comma-separated (none)",
  ],
  [
    'PLATFORM_IDS',
    'if true, pods without podTemplate.securityContext leave uid and gid to the platform, as on OpenShift (false)',
  ],
  ['EXPORTER_IMAGE', 'the default of spec.metrics.image (docker.io/prom/mysqld-exporter:v0.18.0)'],
  ['POOLER_IMAGE', "unused: poolers run in the operator's image"],
  ['CLUSTER_DOMAIN', "the Kubernetes cluster's DNS domain, for certificates (from the pod's search domains)"],
  ['JOB_HTTPS_PROXY', 'the proxy between Jobs and https:// stores (none)'],
  ['JOB_HTTP_PROXY', 'the proxy between Jobs and http:// stores (none)'],
  ['JOB_NO_PROXY', 'hosts that Jobs reach without a proxy (none)'],
  [
    'NUDGE_URL',
    'where members, doorbells and poolers post notifications (http://<K_SERVICE>.<namespace>.svc/)',
  ],
  ['ARCHIVE_URL', 'where members request binlog archiving (http://<K_SERVICE>-archive.…)'],
  ...COMMON,
];

export const archiveVariables = (): readonly Variable[] => [
  ...numberLines(ARCHIVE_NUMBERS),
  ['HTTPS_PROXY', 'with HTTP_PROXY and NO_PROXY: the proxy to stores and STS (none)'],
  ['NUDGE_URL', 'the URL of the reconciler (http://mysql-operator.<namespace>.svc/)'],
  [
    'AWS_ROLE_ARN',
    'with AWS_WEB_IDENTITY_TOKEN_FILE: an IAM role for stores whose Mysqls name no credentials',
  ],
  [
    'IDENTITY_ENDPOINTS',
    'endpoints besides Amazon S3 at which the archiver may use its own cloud identity, comma-separated (none)',
  ],
  [
    'IDENTITY_BUCKETS',
    'the buckets for which the archiver may use its own cloud identity, each as bucket or bucket/prefix (any)',
  ],
  [
    'ALLOWED_ENDPOINTS',
    `the store endpoints that the archiver may access; ${AMAZON} stands for Amazon S3 (any)`,
  ],
  ...COMMON,
];

const SINK: Variable = ['K_SINK', 'the URL of the reconciler, which receives the events (required)'];

export const watcherVariables = (): readonly Variable[] => [SINK, ...numberLines(WATCHER_NUMBERS), ...COMMON];

export const resyncVariables = (): readonly Variable[] => [
  SINK,
  ['ARCHIVE_SINK', 'the URL of the archiver (none)'],
  ['K_CE_OVERRIDES', 'additional CloudEvents extensions, as the JSON that a Knative SinkBinding sets ({})'],
  ...numberLines(RESYNC_NUMBERS),
  ...COMMON,
];

/**
 * Returns the boolean flags that are set in `args`. Throws InvalidConfig for an argument that is not in
 * `flags`.
 */
export function readFlags<Flag extends string>(
  args: readonly string[],
  flags: readonly Flag[],
): ReadonlySet<string> {
  try {
    const options = Object.fromEntries(flags.map((flag) => [flag, { type: 'boolean' }] as const));
    return new Set(Object.keys(parseArgs({ args: [...args], options }).values));
  } catch (cause) {
    const why = messageOf(cause);
    throw new InvalidConfig(`${why} (--help lists what there is)`, { cause });
  }
}
