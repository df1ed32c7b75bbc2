/** Describes the outcome of each container of a backup or restore Job, for the output of `npm start`. */

import { LABEL } from '../../../api/object-names-labels-and-ports.ts';
import { parseTerminationMessage } from '../../../backup/status/termination-message.ts';
import { at, type JsonObject, nameOf, namespaceOf, objectsAt, textAt } from '../../fakes/kubernetes/index.ts';

export interface JobStepOutcome {
  /** The container's pod, such as `Pod default/mysql-sample-backup-29959440-x7k2p`. */
  readonly subject: string;
  readonly text: string;
  readonly failed: boolean;
}

/**
 * Returns the outcomes of the pod's containers that have terminated since its earlier version `before`.
 * `logOf` returns the log of a container.
 */
export function newJobStepOutcomes(
  pod: JsonObject,
  before: JsonObject | undefined,
  logOf: (namespace: string, pod: string, container: string) => string,
): JobStepOutcome[] {
  if (textAt(pod, 'metadata', 'labels', LABEL.job) === undefined) return [];
  const known = new Set(endedIn(before).map(({ name }) => name));
  return endedIn(pod)
    .filter(({ name }) => !known.has(name))
    .map(({ name, state }) => {
      const failed = at(state, 'terminated', 'exitCode') !== 0;
      const description = describeOutcome(textAt(state, 'terminated', 'message') ?? '');
      // Fall back to the last log line, without the timestamp at its start.
      const lastLine = logOf(namespaceOf(pod), nameOf(pod), String(name)).trim().split('\n').at(-1);
      const text = description || lastLine?.replace(/^\S+ /, '') || 'done';
      return { subject: `Pod ${namespaceOf(pod)}/${nameOf(pod)}`, text: `${String(name)}: ${text}`, failed };
    });
}

const endedIn = (pod: JsonObject | undefined): JsonObject[] =>
  ['initContainerStatuses', 'containerStatuses']
    .flatMap((field) => objectsAt(pod, 'status', field))
    .filter(({ state }) => at(state, 'terminated') !== undefined);

function describeOutcome(message: string): string {
  const outcome = parseTerminationMessage(message);
  if (!outcome) return message;
  if ('failed' in outcome) return `${outcome.failed.reason}: ${outcome.failed.message}`;
  if ('verified' in outcome) return `backup ${outcome.verified.name} can be restored`;
  if ('restored' in outcome) return outcome.restored.message;
  const { name, seconds } = outcome.backup;
  const warning = outcome.warning ? ` (${outcome.warning})` : '';
  return `backup ${name} is complete, after ${seconds} s${warning}`;
}
