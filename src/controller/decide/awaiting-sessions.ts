/** A planned change that would cut sessions short, or make all writers wait for one, is held back for them (src/mysql/activity/grace-period.ts). */
import type { State } from '../../api/reasons.ts';
import { millisOf, timestamp } from '../../api/timestamp.ts';
import { type Activity, describeActivities } from '../../mysql/activity/activity.ts';
import {
  type Change,
  DEFAULT_GRACE_PERIOD,
  LONGEST_BEFORE_STOP,
  verdictOn,
  type Wait,
} from '../../mysql/activity/grace-period.ts';
import { readValue } from '../../mysql/protocol/values.ts';
import type { Action } from '../actions/action.ts';
import { isCommand } from '../actions/commands.ts';
import type { Facts } from '../facts/facts.ts';
import { type Answering, isAnswering, type MemberView } from '../facts/member-view.ts';

export interface AfterSessions {
  /** Without those that have to wait. The commands among the others end overdue sessions first. */
  readonly actions: readonly Action[];
  readonly notes: readonly string[];
  /** For status.awaitingSessionsSince. */
  readonly since?: string;
  /** `timeout`: the wait ends at a time of which no event tells. */
  readonly awaits?: 'ddl' | 'timeout';
}

interface Changing {
  readonly view: Answering;
  readonly change: Change;
}

export function afterSessions(facts: Facts, state: State, all: readonly Action[]): AfterSessions {
  const { at, spec, observed } = facts;
  const recorded = observed.mysql.status?.awaitingSessionsSince;
  const wait: Wait = {
    gracePeriod: spec.transactionGracePeriodSeconds ?? DEFAULT_GRACE_PERIOD,
    waited: recorded ? Math.max(0, at.getTime() - millisOf(recorded)) / 1_000 : 0,
  };
  const judged = all.map((action) => {
    const changing = changedBy(action, facts, state);
    const awaited = changing.flatMap(({ view, change }) => {
      const activities = verdictOn(view.answer.activities ?? [], change, wait).awaited;
      return activities.length > 0 ? [{ name: view.name, activities }] : [];
    });
    return { action, changing, awaited };
  });
  const actions = judged.flatMap(({ action, changing, awaited }) =>
    awaited.length > 0 ? [] : [endingFirst(action, changing, wait)],
  );
  const awaited = judged.flatMap((one) => one.awaited);
  const notes = [
    ...new Set(awaited.map(({ name, activities }) => awaiting(name, activities, wait))),
    ...handoverNotes(facts, wait.gracePeriod),
  ];
  if (awaited.length === 0) {
    // the command may have to be given again
    const isPending = recorded !== undefined && judged.some(({ changing }) => changing.length > 0);
    return { actions, notes, ...(isPending && { since: recorded }) };
  }
  const ddl = awaited.flatMap(({ activities }) => activities).filter(({ kind }) => kind === 'ddl');
  // after long DDL, the others get their time anew
  const startsAnew = ddl.some(({ seconds }) => seconds >= wait.gracePeriod);
  return {
    actions,
    notes,
    awaits: ddl.length > 0 ? 'ddl' : 'timeout',
    ...(!startsAnew && { since: recorded ?? timestamp(at) }),
  };
}

/** Only planned changes: what repairs an outage waits for nobody. */
function changedBy(action: Action, { primary, memberViews }: Facts, state: State): readonly Changing[] {
  const as = (change: Change, view: MemberView | undefined): Changing[] =>
    view?.steady && isAnswering(view) ? [{ view, change }] : [];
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

/** The sessions of a deleted pod are for its agent to end. */
const endingFirst = (action: Action, changing: readonly Changing[], wait: Wait): Action =>
  isCommand(action) && changing.length > 0
    ? {
        ...action,
        endsSessions: { on: changing.map(({ view, change }) => ({ member: view.member, change })), wait },
      }
    : action;

function awaiting(name: string, activities: readonly Activity[], { gracePeriod }: Wait): string {
  const ddl = activities.filter(({ kind }) => kind === 'ddl');
  const waiting = `Waiting on ${name} for ${describeActivities(ddl.length > 0 ? ddl : activities)}.`;
  if (ddl.length > 0) return `${waiting} DDL is never ended: to go on without it, KILL its session.`;
  return activities.every(({ isOwn }) => isOwn)
    ? waiting
    : `${waiting} Sessions are ended after ${gracePeriod} s (spec.transactionGracePeriodSeconds).`;
}

/** The agent of a terminating primary applies the same rule by itself. */
function handoverNotes(facts: Facts, gracePeriod: number): readonly string[] {
  const { primary, online } = facts;
  const ended = endedByAgents(facts);
  if (ended.length > 0 || !primary?.deleting || !primary.agent || online.length < 2) return ended;
  const { awaited } = verdictOn(primary.answer?.activities ?? [], 'demotion', { gracePeriod, waited: 0 });
  return awaited.length > 0
    ? [
        `Before it hands over, ${primary.name} waits at most ${LONGEST_BEFORE_STOP} s for ${describeActivities(awaited)}.`,
      ]
    : [];
}

export const endedByAgents = ({ memberViews }: Facts): readonly string[] =>
  memberViews.flatMap(
    ({ deleting, answer }) => (deleting && readValue(answer?.agent, 'ended_sessions')) || [],
  );
