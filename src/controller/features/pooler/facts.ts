/**
 * Computes status.pooler and the PoolerReady condition. The pooler's health affects no decision about the
 * members.
 */
import { conditionOf, type MysqlStatus } from '../../../api/mysql.ts';
import { poolerName } from '../../../api/object-names-labels-and-ports.ts';
import { isReady } from '../../../api/pod-readiness.ts';
import { poolerReplicas } from '../../../api/pooler-sizing.ts';
import type { PoolerReason } from '../../../api/reasons.ts';
import { certificateIn, PAIR_KEY, textIn } from '../../../api/secret-keys-and-values.ts';
import { millisOf } from '../../../api/timestamp.ts';
import type { PoolerRequest } from '../../../mysql/members-interface.ts';
import { countWithNoun } from '../../../util/count-with-noun.ts';
import { foreignPoolerObject } from '../../desired/owned-objects-table.ts';
import { isOurs } from '../../desired/owner-references.ts';
import { whyNotReady } from '../../facts/pod-trouble.ts';
import type { Observed } from '../../observe/observed.ts';
import { unusedImageWarning } from './desired.ts';
import { serverConnectionsOf } from './desired-pod.ts';
import { type PoolerServer, setupNeedOf } from './facts-account-setup.ts';

interface Verdict {
  /** The status of the PoolerReady condition. Undefined means Unknown. */
  readonly holds: boolean | undefined;
  readonly reason: PoolerReason;
  readonly message: string;
}

export interface Pooler {
  readonly status: MysqlStatus['pooler'];
  /** The PoolerReady condition, or undefined without spec.pooler. */
  readonly verdict?: Verdict;
  /** True if the pooler may become ready shortly without causing an event, so the reconciler must requeue. */
  readonly isSettling?: boolean;
  /**
   * The setup to run on the primary. Undefined if nothing is missing, or if the setup cannot run or was
   * rejected.
   */
  readonly request?: PoolerRequest | undefined;
}

/**
 * How long the reconciler keeps checking a pooler that does not serve after a change. It allows kube-proxy
 * and DNS to catch up, and the Deployment to report why it has no pods.
 */
const SETTLING_MS = 30_000;

export function poolerOf(observed: Observed, server: PoolerServer): Pooler {
  const { primary } = server;
  const { mysql, children, poolers = [], at } = observed;
  const recorded = mysql.status?.pooler;
  if (!mysql.spec.pooler)
    return { status: children.pooler && isOurs(mysql, children.pooler) ? recorded : undefined };
  // Keep the recorded settings while the agent is unavailable. Only the agent knows whether it has raised
  // max_connections, and a changed value would replace the pooler's pods.
  const kept = primary?.agent?.isAway ? recorded : undefined;
  const status = kept ?? primary?.report?.clientSettings ?? recorded;
  const { request, warnings, awaitsLock } = setupNeedOf(observed, server);
  const found = verdictOf(observed, status, primary !== undefined);
  const verdict = found.holds ? { ...found, message: [found.message, ...warnings].join(' ') } : found;
  const before = conditionOf(mysql.status, 'PoolerReady');
  const changedAt = Math.max(
    before?.reason === verdict.reason ? millisOf(before.lastTransitionTime) : at.getTime(),
    ...[children.pooler, ...poolers.map(({ pod }) => pod)].map((one) =>
      millisOf(one?.metadata.creationTimestamp),
    ),
  );
  const mayPass = primary !== undefined && !observed.sleepRecord && verdict.holds !== true;
  return {
    status,
    verdict,
    request,
    isSettling: awaitsLock ?? (mayPass && at.getTime() - changedAt < SETTLING_MS),
  };
}

const no = (reason: PoolerReason, message: string): Verdict => ({ holds: false, reason, message });
const NO_ANSWER: Verdict = {
  holds: undefined,
  reason: 'NoAnswer',
  message:
    'A login gets no answer. Either all its server connections are in use, or a NetworkPolicy keeps the operator from the pooler, or the pooler from the primary.',
};
const NOT_CHECKED: Verdict = {
  holds: undefined,
  reason: 'NotChecked',
  message: 'A login is tried once no change of the members is in progress.',
};

function verdictOf(observed: Observed, server: MysqlStatus['pooler'], hasPrimary: boolean): Verdict {
  const { mysql, children, poolers = [], sleepRecord } = observed;
  const foreign = foreignPoolerObject(mysql, children);
  if (foreign)
    return no('NameConflict', `${foreign} belongs to somebody else: remove that object, or spec.pooler.`);
  if (mysql.spec.size === 0 && poolers.length === 0)
    return no('Hibernated', 'No pod runs while spec.size is 0.');
  // Report Unknown before the first primary, because a restore or seed may take hours and must not trigger
  // the pooler's alert.
  if (!server) return { ...NOT_CHECKED, message: 'It starts once there is a primary.' };
  const ready = poolers.filter(({ pod }) => isReady(pod));
  if (ready.length === 0) return no('NoReadyPod', ['No pod is ready.', ...troubles(observed)].join(' '));
  if (!children.poolerService)
    return no('NoService', `There is no Service ${poolerName(mysql.metadata.name)}.`);

  for (const { pod, login } of ready)
    if (login?.is === 'refused')
      return no('LoginFailed', `A login through ${pod.metadata.name} fails: ${login.why}`);
  if (ready.some(({ login }) => login?.is === 'unanswered')) return NO_ANSWER;
  if (!ready.every(({ login }) => login)) {
    const last = hasPrimary || sleepRecord ? conditionOf(mysql.status, 'PoolerReady') : undefined;
    // Keep the last failure when no login was tried. A failing pooler lets its Mysql fall asleep, which must
    // not clear the alert.
    if (last?.reason === 'LoginFailed') return no(last.reason, last.message);
    if (last?.reason === 'NoAnswer') return NO_ANSWER;
    if (last?.reason !== 'Serving') return NOT_CHECKED;
  }
  const connections = Math.max(...ready.map(({ pod }) => serverConnectionsOf(pod)));
  const pods = countWithNoun(Math.max(poolerReplicas(mysql.spec), ready.length), 'pod');
  const message = [
    `${ready.length} of ${pods} ${ready.length === 1 ? 'serves,' : 'serve, each'} with up to ${connections} of the primary's ${server.maxConnections} connections.`,
    ...troubles(observed),
    ...certificateFaults(observed),
    unusedImageWarning(mysql, observed.podDefaults),
  ]
    .filter(Boolean)
    .join(' ');
  return { holds: true, reason: 'Serving', message };
}

/**
 * Returns at most one reason why pooler pods are unready or missing. The pods of a Deployment usually fail in
 * the same way.
 */
function troubles({ children, poolers = [] }: Observed): readonly string[] {
  const refusal = children.pooler?.status?.conditions?.find(({ type }) => type === 'ReplicaFailure');
  const ofPods = poolers.flatMap(({ pod }) => {
    const why = whyNotReady(pod);
    return why ? `${pod.metadata.name} ${why}` : [];
  });
  return [...ofPods, ...(refusal?.message ? [refusal.message] : [])].slice(0, 1);
}

function certificateFaults({ mysql: { metadata, spec }, children }: Observed): readonly string[] {
  const certificate = spec.tlsSecret && certificateIn(textIn(children.tls, PAIR_KEY.certificate));
  if (!certificate) return [];
  const host = `${poolerName(metadata.name)}.${metadata.namespace}.svc`;
  return certificate.checkHost(host)
    ? []
    : [`spec.tlsSecret lacks the name ${host}: clients cannot verify it.`];
}
