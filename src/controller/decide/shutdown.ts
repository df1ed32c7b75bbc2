/**
 * Before the members of a Mysql with backups stop (docs/adr/0035): make the primary read-only, record its last transaction in the status, and wait
 * until that is archived. Once they have stopped, nobody can be asked what the bucket lacks.
 */

import type { ShutdownRecord } from '../../api/mysql.ts';
import { millisOf, timestamp } from '../../api/timestamp.ts';
import { canClone } from '../../mysql/dialect.ts';
import { contains, formatGtidSet, parseGtidSet, union } from '../../mysql/gtid.ts';
import { readValue } from '../../mysql/protocol/values.ts';
import type { Action } from '../actions/action.ts';
import { isCatchingUp } from '../facts/blocked.ts';
import type { Facts } from '../facts/facts.ts';

export interface ShutdownStep {
  readonly shutdown?: ShutdownRecord;
  /** Undefined: the members may stop. */
  readonly waitsFor?: string;
  readonly actions?: readonly Action[];
}

/** `timeout`: milliseconds after which the members may stop whatever the bucket has. */
export function shutdownStep(facts: Facts, timeout = Number.POSITIVE_INFINITY): ShutdownStep {
  const { spec, primary, archive, at, observed } = facts;
  const { status, metadata } = observed.mysql;
  if (!spec.backup) return {};
  const live = status?.shutdown?.generation === metadata.generation ? status.shutdown : undefined;
  const since = live?.since ?? timestamp(at);
  const isOverdue = at.getTime() - millisOf(since) >= timeout;
  const last = lastTransactions(facts);
  // a follower may apply more all the time
  const executed = isOverdue && last !== live?.executed ? undefined : last;
  const shutdown = { since, generation: metadata.generation, ...(executed !== undefined && { executed }) };
  const waitsFor = archive ? 'the last writes are archived' : 'the last writes are recorded';

  // The status goes first: it tells whom to make writable again, and must hold after a crash
  if (!live || live.executed !== executed) return { shutdown, waitsFor };
  if (isOverdue) return { shutdown };
  if (executed === undefined) {
    // a server without clone has no backups
    return primary?.member && canClone(primary.version ?? '')
      ? {
          shutdown,
          waitsFor,
          actions: primary.answer?.superReadOnly
            ? []
            : [{ do: 'setReadOnly', primary: primary.member, readOnly: 'untilRestart' }],
        }
      : { shutdown };
  }
  const canArrive = primary && archive?.archiverStatus && !archive.failure;
  return canArrive && !contains(parseGtidSet(archive.archiverStatus.gtids), parseGtidSet(executed))
    ? { shutdown, waitsFor }
    : { shutdown };
}

/** Undefined while somebody can write, or may have written more. */
function lastTransactions({ primary, members }: Facts): string | undefined {
  if (primary)
    return primary.answer?.superReadOnly && !primary.answer.becomingReadOnly && !isCatchingUp(primary.answer)
      ? primary.answer.executed
      : undefined;
  const counted = members.filter(({ declaredLost }) => !declaredLost);
  return counted.every(({ answer }) => answer?.superReadOnly)
    ? formatGtidSet(union(...counted.map(({ transactions }) => transactions)))
    : undefined;
}

/** The agent reports a read-only primary for some seconds longer than it is one. */
const isLeftReadOnly = ({ primary, readOnly, replicas, observed }: Facts): boolean =>
  observed.mysql.status?.shutdown !== undefined &&
  replicas > 0 &&
  !readOnly &&
  (primary?.answer?.superReadOnly === true ||
    readValue(primary?.answer?.agent, 'blocker') === 'PrimaryReadOnly');

/** When the members are not to stop after all. */
export const resumeWrites = (facts: Facts): readonly Action[] =>
  facts.primary?.member && isLeftReadOnly(facts) && !isCatchingUp(facts.primary.answer)
    ? [{ do: 'setReadOnly', primary: facts.primary.member, readOnly: false }]
    : [];

/** While no rule stops the members: the record stays until a primary serves again, but its transactions are not the last ones any more. */
export function keptShutdown(facts: Facts): ShutdownRecord | undefined {
  const { primary, replicas, observed } = facts;
  const live = observed.mysql.status?.shutdown;
  if (!live || !primary || replicas === 0) return live;
  const { executed: _, ...rest } = live;
  return !primary.answer || isLeftReadOnly(facts) ? rest : undefined;
}
