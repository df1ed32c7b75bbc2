/**
 * Decides the Ready condition of a MysqlSource whose Deployment exists, from its pod's report in the
 * ConfigMap.
 */
import type { Deployment } from 'kubernetes-types/apps/v1.d.ts';
import type { ConfigMap, Pod } from 'kubernetes-types/core/v1.d.ts';
import type { Live } from '../../api/kubernetes-object.ts';
import type { Mysql } from '../../api/mysql.ts';
import { ANNOTATION } from '../../api/object-names-labels-and-ports.ts';
import { isReady } from '../../api/pod-readiness.ts';
import { isAtRest, type SourceReason } from '../../api/source.ts';
import { type BackfillReport, positionIn, reportIn, stopIn } from '../../api/source-record.ts';
import { whyNotReady } from '../facts/pod-trouble.ts';

export interface Verdict {
  readonly reason: SourceReason;
  readonly message: string;
  readonly lagSeconds?: number;
  readonly backfill?: BackfillReport | undefined;
}

export interface SourceObjects {
  readonly record: ConfigMap | undefined;
  readonly deployment: Deployment | undefined;
  readonly pods: readonly Live<Pod>[];
}

const settingsOf = ({ spec }: Pick<Pod, 'spec'> = {}): string | undefined =>
  spec?.containers[0]?.env?.[0]?.value;

export function verdictOn(mysql: Mysql, { record, deployment, pods }: SourceObjects): Verdict {
  const report = reportIn(record);
  if (isAtRest(mysql)) return verdictAtRest(mysql, record);
  // Trust the report only if the pod that wrote it is not being deleted, and has the current settings.
  const current = pods.filter(
    (pod) => !pod.metadata.deletionTimestamp && settingsOf(pod) === settingsOf(deployment?.spec?.template),
  );
  const writer = current.find(({ metadata }) => metadata.name === report?.pod);
  // If the pod that wrote the report exists, check only that one. A failing standby pod does not stop events.
  const trouble = (writer ? [writer] : current).flatMap((pod) => whyNotReady(pod) ?? [])[0];
  const own = writer && !trouble && (report?.reason !== 'Streaming' || isReady(writer)) ? report : undefined;
  const awaitsMysql = !own || own.reason === 'Connecting' || own.reason === 'Starting';
  if (awaitsMysql && !trouble && mysql.status?.sleep?.phase && positionIn(record))
    return verdictAtRest(mysql, record);
  if (own)
    return { reason: own.reason, message: own.message, ...(!awaitsMysql && { lagSeconds: own.lagSeconds }) };
  const refusal = deployment?.status?.conditions?.find(({ type }) => type === 'ReplicaFailure')?.message;
  if (refusal) return { reason: 'Starting', message: `The pod cannot be created: ${refusal}` };
  return {
    reason: 'Starting',
    message: trouble ? `The pod ${trouble}` : 'Waiting for the pod to read the log.',
  };
}

/** Returns a clause that says how to start a Mysql that sleeps or hibernates. */
export const wakeAdvice = ({ metadata: { namespace, name }, spec }: Mysql): string =>
  spec.size === 0
    ? 'give it members again'
    : `connect to it, or run: kubectl annotate -n ${namespace} mysql ${name} ${ANNOTATION.wake}=now`;

function verdictAtRest(mysql: Mysql, record: ConfigMap | undefined): Verdict {
  const [stop, wake] = [stopIn(reportIn(record)), wakeAdvice(mysql)];
  if (stop)
    return { reason: stop.reason, message: `The source goes on only while the Mysql runs. ${stop.message}` };
  if (record?.data?.position !== undefined && !positionIn(record))
    return {
      reason: 'PositionLost',
      message: `The source's position was deleted or damaged. The source says how to go on once the Mysql runs: ${wake}`,
    };
  return positionIn(record)
    ? { reason: 'Asleep', message: 'The source stops and starts with the Mysql.' }
    : {
        reason: 'Starting',
        message: `The source has not begun, because the Mysql does not run. Before the first write that it is to send, ${wake}`,
      };
}
