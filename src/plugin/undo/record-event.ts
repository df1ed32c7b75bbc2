/**
 * Records a finished undo as an Event of the Mysql, with the user's permissions. The Job's pod has none, and
 * the reconciler would have to remember which undos it has recorded.
 */
import type { Event } from 'kubernetes-types/core/v1.d.ts';
import type { Mysql } from '../../api/mysql.ts';
import { API_VERSION, KIND } from '../../api/object-names-labels-and-ports.ts';
import type { EventReason } from '../../api/reasons.ts';
import { timestamp } from '../../api/timestamp.ts';
import type { UndoRequest, UndoResult } from '../../api/undo.ts';
import { countWithNoun } from '../../util/count-with-noun.ts';
import { AlreadyExists, CommandError, type Kubectl } from '../client/kubectl.ts';
import { undoName } from './build-job.ts';
import { countConflicts } from './format-plan.ts';

const MAX_SET_LENGTH = 400;
const shortened = (gtids: string): string =>
  gtids.length > MAX_SET_LENGTH ? `${gtids.slice(0, MAX_SET_LENGTH)}…` : gtids;

/** A failure is only printed, because the undo itself has succeeded. */
export async function recordEvent(
  kubectl: Kubectl,
  mysql: Mysql,
  request: UndoRequest,
  result: UndoResult,
): Promise<void> {
  const { name, namespace, uid } = mysql.metadata;
  const now = timestamp(new Date());
  const conflicts = countConflicts(result);
  const skipped = conflicts > 0 ? `, which skipped ${countWithNoun(conflicts, 'conflict')}` : '';
  const event: Event = {
    apiVersion: 'v1',
    kind: 'Event',
    // The fixed name keeps a repeated command from recording the undo twice.
    metadata: { name: undoName(mysql, request), namespace },
    involvedObject: { apiVersion: API_VERSION, kind: KIND, name, namespace, uid },
    type: 'Normal',
    reason: 'Undone' satisfies EventReason,
    message: `${shortened(request.gtids)} was undone by ${shortened(result.committed)}${skipped}.`,
    source: { component: 'kubectl-mysql' },
    firstTimestamp: now,
    lastTimestamp: now,
    count: 1,
  };
  try {
    await kubectl.text(['create', '-f', '-'], { input: JSON.stringify(event) });
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    if (!(error instanceof AlreadyExists)) console.error(`No Event records this undo: ${error.message}.`);
  }
}
