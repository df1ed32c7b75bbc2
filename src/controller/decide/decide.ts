/**
 * The decide stage, which turns Facts into a Decision. The first rule that matches determines the state, and
 * the non-disruptive steps run alongside its actions. The stage does no I/O, and is deterministic except for
 * new passwords.
 */

import type { State } from '../../api/reasons.ts';
import { TRAITS } from '../../api/state-traits.ts';
import type { DesiredSettings } from '../desired/operator-settings-types.ts';
import type { Facts } from '../facts/facts.ts';
import { hasJustLostContact } from '../facts/possibly-serving-members.ts';
import { failingAgentMessages } from '../features/agent/decide-agent-failing-state.ts';
import { agentRollout } from '../features/agent/decide-rollout.ts';
import { agentWarnings } from '../features/agent/decide-unparsable-value-warnings.ts';
import { componentWarnings } from '../features/components/decide-warnings.ts';
import { waitingRolloutMessage } from '../features/disk/decide.ts';
import { slowVolumesMessage } from '../features/disk/decide-slow-primary.ts';
import { foreignKeyWarnings } from '../features/keys/decide-warnings.ts';
import { lagMessage } from '../features/lag/decide.ts';
import { cutLinksMessage } from '../features/links/decide.ts';
import { digestWarnings, memoryTableWarnings } from '../features/unlogged/decide.ts';
import { warmUpMessage } from '../features/warm-up/decide.ts';
import { resumeWrites, retainedShutdownRecord } from './archive-before-shutdown.ts';
import {
  copyUsedRequests,
  ignoredRequestWarnings,
  withCompletedRequests,
} from './complete-annotation-requests.ts';
import { configWarnings } from './config-warnings.ts';
import type { Decision } from './decision.ts';
import { deferForSessions } from './delay-changes-for-sessions.ts';
import { stateConsideringPlannedStart } from './distinguish-planned-start-from-outage.ts';
import { fullTextWarnings } from './full-text-warnings.ts';
import { databaseWarnings } from './grants-on-unknown-database-warnings.ts';
import { idleLockWarnings } from './idle-lock-warnings.ts';
import { rebuildsAfter, rebuildWarnings } from './rebuilding.ts';
import { requeueOf } from './requeue.ts';
import { rootWarnings } from './root-login-warnings.ts';
import { firstOf } from './rule-types.ts';
import { rules } from './rules.ts';
import { hasCompletedAnnotations, nonDisruptiveActions } from './steps-safe-in-any-state.ts';
import { unappliedUsersWarnings } from './unapplied-users-warnings.ts';
import { istioHint, networkPolicyHint } from './unreachable-member-messages.ts';
import { unsafeSentences } from './unsafe-settings.ts';

function warningsFor(state: State, facts: Facts): readonly string[] {
  if (TRAITS[state].isSteady)
    return [
      ...configWarnings(facts),
      ...componentWarnings(facts),
      ...foreignKeyWarnings(facts),
      ...rootWarnings(facts),
      ...databaseWarnings(facts),
      ...unappliedUsersWarnings(facts),
      ...agentWarnings(facts),
      ...digestWarnings(facts),
      ...memoryTableWarnings(facts),
      ...fullTextWarnings(facts),
    ];
  const { isOfSleep, stopsMembers, namesUnsafe } = TRAITS[state];
  return [
    ...(isOfSleep || stopsMembers ? [] : [...networkPolicyHint(facts), ...istioHint(facts)]),
    ...(namesUnsafe ? unsafeSentences(facts) : []),
  ];
}

export function decide(facts: Facts, settings: DesiredSettings): Decision {
  const conclusion = firstOf(rules, facts);
  if (!conclusion)
    throw new Error('no rule matches: the last ones cover every cluster with and without a group');
  const state = stateConsideringPlannedStart(conclusion, facts);
  const {
    message,
    unsure = hasJustLostContact(facts),
    bootstrap,
    rebuildCandidate,
    actions = [],
    allowedWork = 'all',
  } = conclusion;
  const { membership = facts.membership, transitional: isUnderWay } = conclusion;
  const isRebuilding = actions.some((action) => action.do === 'rebuild');
  const shutdown = conclusion.shutdown ?? retainedShutdownRecord(facts);
  const resumed = conclusion.shutdown || allowedWork === 'none' ? [] : resumeWrites(facts);
  const transitional = isUnderWay || facts.awaitsController || hasCompletedAnnotations(facts, allowedWork);
  const agents = agentRollout(facts, conclusion);
  const agentProgress = agents.progress;
  const sessions = deferForSessions(facts, state, [
    ...nonDisruptiveActions(facts, { membership, settings, isUnderWay, isRebuilding }, allowedWork),
    ...agents.actions,
    ...resumed,
    ...actions,
  ]);
  const rebuilds = rebuildsAfter(facts, conclusion);
  const requests = withCompletedRequests(facts);
  const copies = allowedWork === 'all' ? copyUsedRequests(facts, sessions.actions) : [];
  // Append only the sentences that the message lacks, because a rule may reuse the previous status message.
  const sentences = [
    ...ignoredRequestWarnings(facts),
    ...rebuildWarnings(facts, conclusion),
    ...sessions.messages,
    ...idleLockWarnings(facts),
    ...warningsFor(state, facts),
    ...facts.drift.sentences,
    ...failingAgentMessages(facts),
    cutLinksMessage(facts),
    slowVolumesMessage(facts),
    lagMessage(facts),
    warmUpMessage(facts),
    waitingRolloutMessage(conclusion, facts),
  ].filter((sentence) => !message.includes(sentence));
  return {
    state,
    message: [message, ...sentences].join(' '),
    transitional,
    requeue: requeueOf(
      facts,
      { state, transitional, agentProgress, ...(shutdown && { shutdown }) },
      sessions.awaits,
    ),
    unsure,
    actions: [...sessions.actions, ...copies],
    ...(sessions.since ? { awaitingSessionsSince: sessions.since } : {}),
    ...(agentProgress ? { agentProgress } : {}),
    ...(bootstrap ? { bootstrap } : {}),
    ...(shutdown ? { shutdown } : {}),
    ...(conclusion.callsArchiver && { callsArchiver: true }),
    slowDiskSwitchover: conclusion.slowDiskSwitchover,
    ...(rebuildCandidate ? { rebuildCandidate } : {}),
    ...(rebuilds.length > 0 ? { rebuilds } : {}),
    ...(requests.used.length > 0 ? { requests } : {}),
  };
}
