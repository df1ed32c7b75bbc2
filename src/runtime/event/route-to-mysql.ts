/**
 * Maps a CloudEvent to the Mysql that it concerns. Only names are taken from the event, after validation, and
 * everything else is read live. A pod's Mysql is derived from the pod's name, which needs no API request and
 * also works for a deleted pod.
 */
import {
  API_VERSION,
  clusterOfDeploymentPod,
  clusterOfJob,
  DATABASE_KIND,
  DATABASE_PLURAL,
  isNamespace,
  jobOfPod,
  KIND,
  type MysqlRef,
  parsePodName,
  refKey,
  SOURCE_KIND,
  SOURCE_PLURAL,
} from '../../api/object-names-labels-and-ports.ts';
import { sourceOfName } from '../../api/source.ts';
import { type QueueJob, reconcileJob, TENANT_SCAN_SUBJECT } from './queue-job-types.ts';
import { WATCHED } from './watched-kinds.ts';

/** The CloudEvent attributes that the operator uses. They come from the sender, and are not validated yet. */
export interface ReceivedEvent {
  readonly type: string;
  readonly subject: string | undefined;
  /**
   * `kind`, `apiversion`, `name` and `namespace` are extensions with which the ApiServerSource names the
   * object.
   */
  readonly kind: string | undefined;
  readonly apiversion: string | undefined;
  readonly name: string | undefined;
  readonly namespace: string | undefined;
}

/**
 * What an event is about.
 * - `job` is set if the event may be about that Job or one of its pods. The Job's labels identify its Mysql
 *   more reliably than its name does.
 * - `also` is a second Mysql that could own an object of this name.
 */
export type EventRoute =
  | {
      readonly is: 'mysql';
      readonly ref: MysqlRef;
      readonly trigger: string;
      readonly job?: MysqlRef;
      readonly also?: MysqlRef;
      /**
       * True if the Mysql was deleted. The MysqlDatabases are then checked too, because those that refer to
       * it have lost their server.
       */
      readonly isDeleted?: true;
    }
  /** An event about a MysqlDatabase, or the resync's request to scan all of them. */
  | { readonly is: 'tenants'; readonly trigger: string }
  /** An event about a MysqlSource or its pod. */
  | { readonly is: 'source'; readonly ref: MysqlRef; readonly trigger: string }
  /** An event about a pod of the ApiServerSource's adapter, whose replacement may have lost other events. */
  | { readonly is: 'adapter'; readonly trigger: string; readonly namespace: string }
  /** A valid event that concerns no Mysql: it is about another kind, or about a pod that is not a member. */
  | { readonly is: 'nobody'; readonly why: string; readonly job?: MysqlRef }
  | { readonly is: 'malformed'; readonly why: string };

/**
 * The operator's own event types. Their subject is `namespace/name` of a Mysql, or
 * `namespace/name.mysqlsource` of a MysqlSource, and anyone may post them by hand.
 */
export const NOTIFICATION = 'com.example.mysql.nudge';
export const RESYNC = 'com.example.mysql.resync';
const KINDS: ReadonlyMap<string, string> = new Map([
  ['mysqls', KIND],
  [DATABASE_PLURAL, DATABASE_KIND],
  [SOURCE_PLURAL, SOURCE_KIND],
  ['pods', 'Pod'],
  ['jobs', 'Job'],
  ...WATCHED.map(({ plural, kind }) => [plural, kind] as const),
]);
const ADAPTER = /^dev\.knative\.apiserver\.(ref|resource)\.(add|update|delete)$/;

/**
 * Matches an RFC 1123 label. An object name is one or more of them, joined by dots (Kubernetes API reference,
 * Names).
 */
const LABEL = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/;
const isName = (text: string): boolean =>
  text.length <= 253 && text.split('.').every((part) => LABEL.test(part));

/**
 * Returns what an event is about. `ownNamespace` is the namespace of the ApiServerSource's adapter. If it is
 * undefined, the adapter's pods get no special treatment.
 */
export function eventRouteOf(event: ReceivedEvent, ownNamespace?: string): EventRoute {
  if (event.type === NOTIFICATION || event.type === RESYNC) return fromSubject(event);
  return ADAPTER.test(event.type)
    ? fromAdapter(event, ownNamespace)
    : { is: 'nobody', why: `the operator does not handle events of type ${event.type}` };
}

/**
 * Returns the queue job whose result determines the response to the event, and possibly another job that runs
 * in the background.
 */
export function queueJobsFor(concern: Extract<EventRoute, { trigger: string }>): {
  readonly main: QueueJob;
  readonly background?: QueueJob | undefined;
} {
  const scanTenants = { kind: 'scanTenants' } as const;
  switch (concern.is) {
    case 'mysql':
      return {
        main: reconcileJob(concern.ref),
        background: concern.isDeleted ? scanTenants : concern.also && reconcileJob(concern.also),
      };
    case 'source':
      return { main: { kind: 'reconcileSource', ref: concern.ref } };
    case 'tenants':
      return { main: scanTenants };
    case 'adapter':
      return { main: { kind: 'scanMissedEvents', namespace: concern.namespace }, background: scanTenants };
  }
}

function fromSubject({ type, subject }: ReceivedEvent): EventRoute {
  const [namespace = '', name = '', ...rest] = (subject ?? '').split('/');
  if (rest.length > 0 || !isNamespace(namespace) || !isName(name)) {
    return {
      is: 'malformed',
      why: `ce-subject must be namespace/name of a Mysql, not ${JSON.stringify(subject ?? '')}`,
    };
  }
  if (subject === refKey(TENANT_SCAN_SUBJECT)) return { is: 'tenants', trigger: type };
  const source = sourceOfName(name);
  if (source) return { is: 'source', ref: { namespace, name: source }, trigger: type };
  return { is: 'mysql', ref: { namespace, name }, trigger: type };
}

/**
 * Returns what an event of the ApiServerSource is about. The object is named by the event's extensions, or if
 * those are missing, by its subject: `/apis/<apiVersion>/namespaces/<ns>/<plural>/<name>`.
 */
function fromAdapter(event: ReceivedEvent, ownNamespace: string | undefined): EventRoute {
  const path = /^\/apis\/(.+)\/namespaces\/([^/]+)\/([^/]+)\/([^/]+)$/.exec(event.subject ?? '');
  const kind = event.kind ?? KINDS.get(path?.[3] ?? '');
  const apiVersion = event.apiversion ?? path?.[1];
  const namespace = event.namespace ?? path?.[2] ?? '';
  const name = event.name ?? path?.[4] ?? '';
  if (kind === undefined || !isNamespace(namespace) || !isName(name)) {
    return { is: 'malformed', why: 'ce-kind, ce-namespace and ce-name (or ce-subject) must name an object' };
  }
  if (kind === KIND && apiVersion === API_VERSION)
    return {
      is: 'mysql',
      ref: { namespace, name },
      trigger: event.type,
      ...(event.type.endsWith('.delete') && { isDeleted: true }),
    };
  const trigger = `${event.type} ${kind}`;
  if (kind === DATABASE_KIND && apiVersion === API_VERSION) return { is: 'tenants', trigger };
  const source = sourceConcerned(kind, apiVersion, name);
  if (source) return { is: 'source', ref: { namespace, name: source }, trigger };
  const watched = WATCHED.find((one) => one.kind === kind && one.apiVersion === apiVersion);
  if (watched) return toOwner(watched, { namespace, name }, trigger);
  const isPod = kind === 'Pod' && apiVersion === 'v1';
  // Recognise a pod of Knative's ApiServerSource adapter by the five random characters that end the names of
  // a Deployment's pods. A member of a Mysql named `apiserversource-…` ends in a shorter ordinal instead.
  if (isPod && namespace === ownNamespace && /^apiserversource-.*[a-z0-9]{5}$/.test(name))
    return { is: 'adapter', namespace, trigger };
  const isJob = kind === 'Job' && apiVersion === 'batch/v1';
  const job = isJob ? name : isPod && jobOfPod(name);
  const deployed = isPod && clusterOfDeploymentPod(name);
  const cluster = (job ? clusterOfJob(job) : isPod && parsePodName(name)?.cluster) || deployed;
  // A name can fit two Mysqls: a pooler pod of the Mysql `a-backup` looks like a Job pod of the Mysql `a`.
  const also = job && deployed && deployed !== cluster && { also: { namespace, name: deployed } };
  const ofJob = job ? { job: { namespace, name: job } } : {};
  return cluster
    ? { is: 'mysql', ref: { namespace, name: cluster }, trigger, ...ofJob, ...also }
    : { is: 'nobody', why: `${kind} ${namespace}/${name} belongs to no Mysql`, ...ofJob };
}

/** Returns the name of the MysqlSource that an object is, or whose pod it is. */
function sourceConcerned(kind: string, apiVersion: string | undefined, name: string): string | undefined {
  if (kind === SOURCE_KIND && apiVersion === API_VERSION) return name;
  return kind === 'Pod' && apiVersion === 'v1' ? sourceOfName(name) : undefined;
}

/** Returns the route of an event about an object that is named after its Mysql. */
function toOwner(
  { suffix, isSuffixOptional }: (typeof WATCHED)[number],
  object: MysqlRef,
  trigger: string,
): EventRoute {
  const owner = suffix ? object.name.replace(suffix, '') : object.name;
  return {
    is: 'mysql',
    ref: { namespace: object.namespace, name: owner },
    trigger,
    ...(isSuffixOptional && owner !== object.name && { also: object }),
  };
}
