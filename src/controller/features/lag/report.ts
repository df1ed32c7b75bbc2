/**
 * Reports each member's replica lag in the status, and emits Events for sessions that its agent killed for
 * blocking replication.
 */
import type { MemberStatus } from '../../../api/mysql.ts';
import { millisOf } from '../../../api/timestamp.ts';
import type { EventToRecord } from '../../../kubernetes/client-interface.ts';
import { readValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import type { EndedBlockers } from '../../../mysql/agent-protocol/replica-lag-codecs.ts';
import type { Facts } from '../../facts/facts.ts';
import type { MemberView } from '../../facts/member-view.ts';

/**
 * The maximum number of Events for one member in one reconcile. The published list is untrusted, because the
 * Mysql's author chooses the image.
 */
const MAX_EVENTS = 5;

const announcedUntil = ({ name }: MemberView, { observed }: Facts): string | undefined =>
  observed.mysql.status?.members?.find((one) => one.name === name)?.blockersEndedAt;

const unannounced = (view: MemberView, facts: Facts): EndedBlockers['ended'] =>
  (readValue(view.report?.agent, 'ended_blockers')?.ended ?? [])
    .filter(({ at }) => Math.floor(at) > millisOf(announcedUntil(view, facts)))
    .slice(-MAX_EVENTS);

export function lagStatus(view: MemberView, facts: Facts): Partial<MemberStatus> {
  const last = unannounced(view, facts).at(-1);
  const blockersEndedAt = last ? new Date(last.at).toISOString() : announcedUntil(view, facts);
  return {
    ...(view.lag.seconds > 0 && { lagSeconds: view.lag.seconds }),
    ...(view.lag.isLagging && { lagging: true }),
    ...(blockersEndedAt && { blockersEndedAt }),
  };
}

export const endedBlockerEvents = (facts: Facts): readonly EventToRecord[] =>
  facts.memberViews.flatMap((view) =>
    unannounced(view, facts).map(({ sessions }) => ({
      regarding: facts.observed.mysql,
      type: 'Warning',
      reason: 'SessionsEnded',
      action: 'Kill',
      note: `Ended on ${view.name} for blocking replication: ${sessions}. To give such sessions more time, raise spec.replication.applierGracePeriodSeconds.`,
    })),
  );
