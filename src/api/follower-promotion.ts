/**
 * Reads the user's request to promote a follower, and defines the values of status.follow that the reconciler
 * writes and the plugin reads.
 */

import { abbreviateList } from '../util/abbreviate-list.ts';
import { openRequestValue } from './consent-annotations.ts';
import type { Mysql, MysqlStatus } from './mysql.ts';
import { ANNOTATION, LOST_SOURCE } from './object-names-labels-and-ports.ts';

export const isSourceDeclaredLost = (mysql: Mysql): boolean =>
  (openRequestValue(mysql, ANNOTATION.acceptDataLoss) ?? '')
    .split(',')
    .some((one) => one.trim() === LOST_SOURCE);

export const isToBePromoted = (mysql: Mysql): boolean =>
  mysql.spec.follow?.promote === true || isSourceDeclaredLost(mysql);

export const acceptedDifferences = (mysql: Mysql): string =>
  openRequestValue(mysql, ANNOTATION.acceptDifferences)?.trim() ?? '';

/**
 * The state of the comparison between a follower and its source. See status.follow.comparison.state in
 * crds/mysql.yaml.
 */
export type ComparisonState =
  'Pending' | 'Comparing' | 'Equal' | 'Different' | 'Accepted' | 'Unsupported' | 'Skipped';

/**
 * How a broken replication channel recovers: by itself, after a manual fix, or only with a new copy of the
 * data.
 */
export type Recovery = 'Automatic' | 'Manual' | 'NewCopy';

export type ReportedComparison = NonNullable<NonNullable<MysqlStatus['follow']>['comparison']>;

type Listed = ReportedComparison['differences'];

function named(listed: Listed = [], count = 0): string {
  const names = listed.map(({ kind, name }) => `${kind} ${name}`);
  return abbreviateList(names, count);
}

/**
 * Returns sentences that list the objects that differ from the source and those that could not be compared.
 * Each sentence has a leading space, so that it can be appended to a message.
 */
export const findingsIn = (comparison: ReportedComparison | undefined): string =>
  [
    comparison?.differenceCount &&
      ` Different from the source: ${named(comparison.differences, comparison.differenceCount)}.`,
    comparison?.notComparedCount &&
      ` Not compared: ${named(comparison.notCompared, comparison.notComparedCount)}.`,
  ]
    .filter(Boolean)
    .join('');

/**
 * Returns sentences for a promoted follower that list the accepted differences, or say that the comparison
 * was skipped. Each sentence has a leading space.
 */
export function remarksAfterPromotion({ comparison, differingAccounts }: MysqlStatus['follow'] = {}): string {
  if (comparison?.state === 'Accepted') return findingsIn(comparison);
  if (comparison?.state !== 'Skipped') return '';
  const accounts = differingAccounts
    ? ` These accounts differed on the source: ${differingAccounts.join(', ')}.`
    : '';
  return ` It was not compared with the source.${accounts}`;
}
