/**
 * Which Mysql does an event concern? The function takes only names from an event, checks that they are valid, and reads everything else
 * live. It finds a pod's Mysql by the pod's name: that costs no read, and works for a pod that is already gone.
 */
import {
  API_VERSION,
  clusterOfDeployed,
  clusterOfJob,
  DATABASE_KIND,
  DATABASE_PLURAL,
  GROUP,
  isNamespace,
  jobOfPod,
  KIND,
  type MysqlRef,
  parsePodName,
} from '../../api/names.ts';
import { WATCHED } from './watched.ts';

/** The attributes of a CloudEvent that matter here. Their values come from the sender and may be anything. */
export interface ReceivedEvent {
  readonly type: string;
  readonly subject: string | undefined;
  /** This one and the next three are extensions that the ApiServerSource sets. */
  readonly kind: string | undefined;
  readonly apiversion: string | undefined;
  readonly name: string | undefined;
  readonly namespace: string | undefined;
}

/**
 * `job`: the Job that the event may be about, or whose pod. Its labels know better than its name. `also`: another Mysql that could own an object
 * of this name, or DATABASES.
 */
export type Concern =
  | {
      readonly is: 'mysql';
      readonly ref: MysqlRef;
      readonly trigger: string;
      readonly job?: MysqlRef;
      readonly also?: MysqlRef;
    }
  /** A valid event that concerns no Mysql: it is about another kind, or about a pod that is not a member. */
  | { readonly is: 'nobody'; readonly why: string; readonly job?: MysqlRef }
  | { readonly is: 'malformed'; readonly why: string };

/** The operator's own event types. Their subject is `namespace/name` of a Mysql, and anyone may post them by hand. */
export const NOTIFICATION = 'com.example.mysql.nudge';
export const RESYNC = 'com.example.mysql.resync';
const KINDS: ReadonlyMap<string, string> = new Map([
  ['mysqls', KIND],
  [DATABASE_PLURAL, DATABASE_KIND],
  ['pods', 'Pod'],
  ['jobs', 'Job'],
  ...WATCHED.map(({ plural, kind }) => [plural, kind] as const),
]);
const ADAPTER = /^dev\.knative\.apiserver\.(ref|resource)\.(add|update|delete)$/;

/** An object's name may be several RFC 1123 labels, joined by dots (Kubernetes API reference, Names). */
const LABEL = /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/;
const isName = (text: string): boolean =>
  text.length <= 253 && text.split('.').every((part) => LABEL.test(part));

/** In place of a name: all Mysqls whose events may have been lost. */
export const MISSED = '*';
/** In place of a Mysql, none of which has a dot in its name: those whose MysqlDatabases have changed. */
export const DATABASES: MysqlRef = { namespace: 'all', name: `${DATABASE_PLURAL}.${GROUP}` };

/** `ownNamespace`: where the adapter runs. Undefined: its pods are like any others. */
export function concernOf(event: ReceivedEvent, ownNamespace?: string): Concern {
  if (event.type === NOTIFICATION || event.type === RESYNC) return fromSubject(event);
  return ADAPTER.test(event.type)
    ? fromAdapter(event, ownNamespace)
    : { is: 'nobody', why: `events of type ${event.type} are not ours` };
}

function fromSubject({ type, subject }: ReceivedEvent): Concern {
  const [namespace = '', name = '', ...rest] = (subject ?? '').split('/');
  if (rest.length > 0 || !isNamespace(namespace) || !isName(name)) {
    return {
      is: 'malformed',
      why: `ce-subject must be namespace/name of a Mysql, not ${JSON.stringify(subject ?? '')}`,
    };
  }
  return { is: 'mysql', ref: { namespace, name }, trigger: type };
}

/** The extensions name the object. Where a sender left them out, the subject does: `/apis/<apiVersion>/namespaces/<ns>/<plural>/<name>`. */
function fromAdapter(event: ReceivedEvent, ownNamespace: string | undefined): Concern {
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
      ...(event.type.endsWith('.delete') && { also: DATABASES }),
    };
  const trigger = `${event.type} ${kind}`;
  if (kind === DATABASE_KIND && apiVersion === API_VERSION) return { is: 'mysql', ref: DATABASES, trigger };
  const watched = WATCHED.find((one) => one.kind === kind && one.apiVersion === apiVersion);
  if (watched) {
    const owner = watched.suffix ? name.replace(watched.suffix, '') : name;
    return {
      is: 'mysql',
      ref: { namespace, name: owner },
      trigger,
      ...(watched.isSuffixOptional && owner !== name && { also: { namespace, name } }),
    };
  }
  const isPod = kind === 'Pod' && apiVersion === 'v1';
  // a Deployment's pods end in five characters, and no ordinal has so many
  if (isPod && namespace === ownNamespace && /^apiserversource-.*[a-z0-9]{5}$/.test(name))
    return { is: 'mysql', ref: { namespace, name: MISSED }, trigger, also: DATABASES };
  const isJob = kind === 'Job' && apiVersion === 'batch/v1';
  const job = isJob ? name : isPod && jobOfPod(name);
  const deployed = isPod && clusterOfDeployed(name);
  const cluster = (job ? clusterOfJob(job) : isPod && parsePodName(name)?.cluster) || deployed;
  // the pooler of `a-backup` looks like a Job of `a`
  const also = job && deployed && deployed !== cluster && { also: { namespace, name: deployed } };
  const ofJob = job ? { job: { namespace, name: job } } : {};
  return cluster
    ? { is: 'mysql', ref: { namespace, name: cluster }, trigger, ...ofJob, ...also }
    : { is: 'nobody', why: `${kind} ${namespace}/${name} belongs to no Mysql`, ...ofJob };
}
