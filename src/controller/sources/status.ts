/** Builds the status of a MysqlSource, in the shape that Knative's contract for sources asks for. */
import type { ConfigMap } from 'kubernetes-types/core/v1.d.ts';
import type { Condition } from '../../api/mysql.ts';
import { refOf } from '../../api/object-names-labels-and-ports.ts';
import {
  eventSourceOf,
  type MysqlSource,
  type MysqlSourceStatus,
  SOURCE_EVENT_TYPES,
  skipOf,
} from '../../api/source.ts';
import { positionIn, reportIn } from '../../api/source-record.ts';
import { timestamp } from '../../api/timestamp.ts';
import { truncateText } from '../../util/truncate-text.ts';
import { backfillVerdict } from './backfill-verdict.ts';
import { NoSink, type Sinks } from './resolve-sink.ts';
import type { Verdict } from './verdict.ts';

/** These limits keep the status small. Messages and warnings come from the pod, and can have any size. */
const MAX_TEXT_CHARS = 2_048;
const MAX_WARNINGS = 8;

export function sourceStatus(
  source: MysqlSource,
  { reason, message, lagSeconds, ...verdict }: Verdict,
  sinks: Sinks | NoSink,
  record: ConfigMap | undefined,
  now: Date,
): MysqlSourceStatus {
  const { generation: observedGeneration } = source.metadata;
  const condition = (type: string, holds: boolean, reason: string, message: string): Condition => {
    const status = holds ? 'True' : 'False';
    const before = source.status?.conditions?.find((one) => one.type === type);
    const lastTransitionTime = before?.status === status ? before.lastTransitionTime : timestamp(now);
    return {
      type,
      status,
      reason,
      message: truncateText(message, MAX_TEXT_CHARS),
      observedGeneration,
      lastTransitionTime,
    };
  };
  const found = sinks instanceof NoSink ? undefined : sinks;
  const startedAt = source.status?.startedAt ?? (positionIn(record) && timestamp(now));
  const warnings = reportIn(record)
    ?.warnings.slice(0, MAX_WARNINGS)
    .map((one) => truncateText(one, MAX_TEXT_CHARS));
  const observedSkip = skipOf(source);
  const shown = reason === 'Streaming' ? [message, ...(warnings ?? [])].join(' ') : message;
  const backfill = verdict.backfill ?? backfillVerdict(source, undefined, record);
  return {
    observedGeneration,
    ...(observedSkip && { observedSkip }),
    ...(found && { sinkUri: found.sink.url }),
    ...(found?.deadLetterSink && { deadLetterSinkUri: found.deadLetterSink.url }),
    ...(startedAt && { startedAt }),
    ...(lagSeconds !== undefined && { lagSeconds }),
    ...(warnings?.length && { warnings }),
    ceAttributes: Object.values(SOURCE_EVENT_TYPES).map((type) => ({
      type,
      source: eventSourceOf(refOf(source)),
    })),
    conditions: [
      condition('Ready', reason === 'Streaming' || reason === 'Asleep', reason, shown),
      sinks instanceof NoSink
        ? condition('SinkProvided', false, 'SinkNotFound', sinks.message)
        : condition('SinkProvided', true, 'SinkFound', 'The sink has an address.'),
      ...(backfill
        ? [condition('Backfilled', backfill.reason === 'Complete', backfill.reason, backfill.message)]
        : []),
    ],
  };
}
