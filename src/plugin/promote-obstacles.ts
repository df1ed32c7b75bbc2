/**
 * Finds the problems that block a follower's promotion until the user acts. It decides by fields of the spec
 * and the status, and only quotes status messages without parsing them.
 */

import {
  acceptedDifferences,
  isSourceDeclaredLost,
  type ReportedComparison,
} from '../api/follower-promotion.ts';
import { conditionOf, type Mysql } from '../api/mysql.ts';
import { NOT_COMPARED, restoreName } from '../api/object-names-labels-and-ports.ts';
import type { State } from '../api/reasons.ts';
import { stateMessageOf } from './client/poll-until-done.ts';

/** Adds the user's namespace and context to a command. */
type AddKubectlOptions = (command: string) => string;

/**
 * The reasons of the Ready condition with which a promotion cannot start, because the operator does not pass
 * the request on to the members.
 */
const STUCK: readonly string[] = ['Invalid', 'NameConflict'] satisfies State[];

const BEFORE_WRITERS_START =
  'Before you start any writer again, set spec.follow.promote to false: a pause in their writes would set off the promotion';

export const isGenerationObserved = ({ status, metadata }: Mysql): boolean =>
  status?.observedGeneration === metadata.generation;

export function obstacleInSpec({ spec, metadata: { name } }: Mysql): string | undefined {
  const field = (spec.readOnly && 'readOnly') || (spec.paused && 'paused');
  if (field) return `${name} has spec.${field}, and would not become writable: remove that first`;
  return spec.size === 0
    ? `${name} has spec.size 0, and would not become writable: raise that first`
    : undefined;
}

/**
 * Returns the problem in the follower's status that blocks a promotion, if any, whether or not one is
 * requested yet.
 */
export function obstacleInState(mysql: Mysql, typed: AddKubectlOptions): string | undefined {
  if (!isGenerationObserved(mysql)) return undefined;
  const { status, metadata } = mysql;
  const { name } = metadata;
  const state = conditionOf(status, 'Ready')?.reason ?? '';
  const message = stateMessageOf(mysql);
  if (STUCK.includes(state)) return `${name} cannot be promoted. ${message}`;
  if (state === 'Restoring' && conditionOf(status, 'Degraded')?.status === 'True')
    return `${name} has no copy of the source. ${message}\nMore: ${typed(`kubectl logs job/${restoreName(name)} --all-containers`)}`;
  if (status?.follow?.promotedAt) return undefined;
  if (status?.members?.some((member) => member.name === status.primary && member.agentFailure))
    return `${name} cannot be promoted while the agent of its primary fails. ${message}`;
  const { recovery = 'Automatic' } = status?.follow ?? {};
  if (recovery === 'Automatic' || isSourceDeclaredLost(mysql)) return undefined;
  return `${name} ${recovery === 'NewCopy' ? 'needs a new copy of the source' : 'does not replicate'}. ${message}`;
}

function lines(title: string, listed: ReportedComparison['differences'] = [], count = 0): string[] {
  if (count === 0) return [];
  const more = count - listed.length;
  return [
    title,
    ...listed.map(({ kind, name, detail }) => `  ${kind} ${name}: ${detail}`),
    ...(more > 0 ? [`  and ${more} more, in the log of the primary's agent`] : []),
  ];
}

export const findingLines = (comparison: ReportedComparison): string[] => [
  ...lines('Different from the source:', comparison.differences, comparison.differenceCount),
  ...lines('Not compared:', comparison.notCompared, comparison.notComparedCount),
];

export function obstacleInComparison(mysql: Mysql, typed: AddKubectlOptions): string | undefined {
  const { name } = mysql.metadata;
  const comparison = mysql.status?.follow?.comparison;
  const accepted = acceptedDifferences(mysql);
  // The user accepts differences through an annotation, so check that directly. An annotation does not change
  // metadata.generation, so even a status with the current observedGeneration may not reflect it yet.
  if (!comparison || !isGenerationObserved(mysql) || accepted === NOT_COMPARED || isSourceDeclaredLost(mysql))
    return undefined;
  const accepting = (id: string | undefined) => `  ${typed(`kubectl mysql promote ${name} --accept ${id}`)}`;
  // Legacy (pods of 3b61ee4): Agents of that release cannot compare a follower with its upstream, so `kubectl
  // mysql promote` suggests restarting the pods or skipping the comparison.
  if (comparison.state === 'Unsupported')
    return [
      `${name} is not compared with its source: ${mysql.status?.primary} has the agent of an earlier release. Replace the pods, and the promotion goes on:`,
      `  ${typed(`kubectl rollout restart statefulset ${name}`)}`,
      'Or promote without a comparison:',
      accepting(NOT_COMPARED),
    ].join('\n');
  if (comparison.state !== 'Different' || comparison.id === accepted) return undefined;
  return [
    `The promotion of ${name} is held.`,
    ...findingLines(comparison),
    'Once fixed, these are compared again, and the promotion goes on by itself. To accept all of this:',
    accepting(comparison.id),
    ...(mysql.spec.follow?.writersStoppedSeconds ? [BEFORE_WRITERS_START] : []),
  ].join('\n');
}
