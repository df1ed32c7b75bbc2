/**
 * Delays a planned change, such as a switchover, while it would interrupt client sessions or make all writers
 * wait for one session. src/mysql/activity/session-grace-period.ts decides which sessions to wait for.
 */
import type { State } from '../../api/reasons.ts';
import { millisOf, timestamp } from '../../api/timestamp.ts';
import { describeActivities } from '../../mysql/activity/describe-work-delaying-switchover.ts';
import {
  classifySessions,
  DEFAULT_GRACE_PERIOD_SECONDS,
  type GraceVerdict,
  type GraceWait,
  isLongDdl,
  MAX_WAIT_BEFORE_STOP_SECONDS,
  overdueBlockers,
  type PlannedChange,
} from '../../mysql/activity/session-grace-period.ts';
import { readValue } from '../../mysql/agent-protocol/agent-published-values.ts';
import type { Action } from '../actions/action.ts';
import { isCommand } from '../actions/member-commands.ts';
import type { Facts } from '../facts/facts.ts';
import { isResponding, type MemberView, type RespondingMember } from '../facts/member-view.ts';

export interface SessionDeferral {
  /**
   * The actions that need not wait for sessions. A command for a planned change first ends the sessions that
   * have exceeded the grace period.
   */
  readonly actions: readonly Action[];
  readonly messages: readonly string[];
  /** The time at which the change first had to wait, for status.awaitingSessionsSince. */
  readonly since?: string;
  /**
   * What the planned change waits for: the end of a long DDL statement (`ddl`), or the end of the client
   * sessions' grace period (`timeout`). No event signals the latter, so it needs a requeue.
   */
  readonly awaits?: 'ddl' | 'timeout';
}

interface Changing {
  readonly view: RespondingMember;
  readonly change: PlannedChange;
}

type Judged = Changing & GraceVerdict;

const mustWait = ({ awaited }: Judged): boolean => awaited.length > 0;

export function deferForSessions(facts: Facts, state: State, all: readonly Action[]): SessionDeferral {
  const { at, spec, observed } = facts;
  const recorded = observed.mysql.status?.awaitingSessionsSince;
  const wait: GraceWait = {
    gracePeriod: spec.transactionGracePeriodSeconds ?? DEFAULT_GRACE_PERIOD_SECONDS,
    waited: recorded ? Math.max(0, at.getTime() - millisOf(recorded)) / 1_000 : 0,
  };
  const judged = all.map((action) => ({
    action,
    servers: changedBy(action, facts, state).map(
      (one): Judged => ({ ...one, ...classifySessions(one.view.report.activities ?? [], one.change, wait) }),
    ),
  }));
  const actions = judged.flatMap(({ action, servers }) => nextStep(action, servers, wait));
  const servers = judged.flatMap((one) => one.servers);
  const waiting = servers.filter(mustWait);
  const messages = [
    ...new Set(
      waiting.length > 0
        ? waiting.map((one) => waitingSentence(one, wait))
        : servers.flatMap(endingSentences),
    ),
    ...handoverSentences(facts, wait.gracePeriod),
  ];
  // Keep the start time of the wait while the change is pending, because its command may have to be repeated.
  if (waiting.length === 0)
    return { actions, messages, ...(recorded && servers.length > 0 && { since: recorded }) };
  // While a long DDL statement runs, restart the wait, so that other sessions get a full grace period
  // afterwards. Do not restart it while client sessions block the DDL. The age of their locks is unknown, so
  // they are killed only when the wait itself exceeds the grace period.
  const startsAnew =
    waiting.some(({ awaited }) => awaited.some((one) => isLongDdl(one, wait))) &&
    waiting.every(({ blocking }) => blocking.every(({ isOwn, kind }) => isOwn || kind === 'ddl'));
  return startsAnew
    ? { actions, messages, awaits: 'ddl' }
    : { actions, messages, awaits: 'timeout', since: recorded ?? timestamp(at) };
}

/**
 * Returns the members that the action would promote, demote or make read-only. Only planned changes count,
 * because the repair of an outage never waits for sessions.
 */
function changedBy(action: Action, { primary, memberViews }: Facts, state: State): readonly Changing[] {
  const as = (change: PlannedChange, view: MemberView | undefined): Changing[] =>
    view?.steady && isResponding(view) ? [{ view, change }] : [];
  switch (action.do) {
    case 'setPrimary': {
      const successor = memberViews.find(({ name }) => name === action.target.name);
      return [...as('promotion', successor), ...as('demotion', primary)];
    }
    case 'setReadOnly':
      return action.readOnly ? as('readOnly', primary) : [];
    case 'leave':
      if (action.member.name !== primary?.name) return [];
      if (state === 'ScalingUp') return as('readOnly', primary);
      return state === 'ScalingDown' ? as('demotion', primary) : [];
    case 'delete':
      return state === 'RollingOut' && action.target.kind === 'Pod' && action.target.name === primary?.name
        ? as('demotion', primary)
        : [];
    default:
      return [];
  }
}

function nextStep(action: Action, servers: readonly Judged[], wait: GraceWait): readonly Action[] {
  const endsSessions = { on: servers.map(({ view, change }) => ({ member: view.member, change })), wait };
  if (servers.some(mustWait))
    return servers.flatMap(overdueBlockers).length > 0 ? [{ do: 'endSessions', endsSessions }] : [];
  // Only a command to a member can kill sessions first. If the action deletes a pod, that pod's agent kills
  // them.
  return [isCommand(action) && servers.length > 0 ? { ...action, endsSessions } : action];
}

function waitingSentence({ view, awaited, blocking }: Judged, { gracePeriod }: GraceWait): string {
  const blockers = blocking.filter(({ kind }) => kind !== 'ddl');
  // Leave out the DDL of replication appliers, because the message must never advise killing an applier.
  const ddl = awaited.filter(({ kind, isOwn }) => kind === 'ddl' && !isOwn);
  const named = ddl.length > 0 ? ddl : awaited.filter((one) => !blockers.includes(one));
  const behind = blockers.length > 0 ? `, which waits for ${describeActivities(blockers)}` : '';
  const waiting = `Waiting on ${view.name} for ${describeActivities(named)}${behind}.`;
  const causes = (blockers.length > 0 ? blockers : named).filter(({ isOwn }) => !isOwn);
  // Do not advise killing DDL that itself waits for a prepared XA transaction. The warning from
  // idle-lock-warnings.ts explains how to end that transaction.
  const waitsForXa = ddl.length > 0 && readValue(view.report.agent, 'idle_holder')?.holder === 'xa';
  if (causes.length === 0 || waitsForXa) return waiting;
  return causes.some(({ kind }) => kind === 'ddl')
    ? `${waiting} The operator does not interrupt this DDL: to go on without it, KILL its session.`
    : `${waiting} Sessions are ended after ${gracePeriod} s (spec.transactionGracePeriodSeconds).`;
}

const endingSentences = ({ view, overdue }: Judged): readonly string[] =>
  overdue.length > 0
    ? [
        `Ending sessions on ${view.name}, and waiting for their rollback or commit: ${describeActivities(overdue)}.`,
      ]
    : [];

/**
 * Returns status sentences on the sessions that a terminating primary waits for or has ended. The primary's
 * agent applies the grace period itself before it hands over.
 */
function handoverSentences(facts: Facts, gracePeriod: number): readonly string[] {
  const { primary, online } = facts;
  const ended = sessionsEndedByAgents(facts);
  if (ended.length > 0 || !primary?.deleting || !primary.agent || online.length < 2) return ended;
  const { awaited } = classifySessions(primary.report?.activities ?? [], 'demotion', {
    gracePeriod,
    waited: 0,
  });
  return awaited.length > 0
    ? [
        `Before it hands over, ${primary.name} waits at most ${MAX_WAIT_BEFORE_STOP_SECONDS} s for ${describeActivities(awaited)}.`,
      ]
    : [];
}

export const sessionsEndedByAgents = ({ memberViews }: Facts): readonly string[] =>
  memberViews.flatMap(
    ({ deleting, report }) => (deleting && readValue(report?.agent, 'ended_sessions')) || [],
  );
