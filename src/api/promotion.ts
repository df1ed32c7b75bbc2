/** How a promotion is asked for, and the words of status.follow that the operator writes and the plugin reads. */

import { andMore } from '../util/and-more.ts';
import type { Mysql, MysqlStatus } from './mysql.ts';
import { ANNOTATION, LOST_SOURCE } from './names.ts';
import { requested } from './requests.ts';

export const isSourceDeclaredLost = (mysql: Mysql): boolean =>
  (requested(mysql, ANNOTATION.acceptDataLoss) ?? '').split(',').some((one) => one.trim() === LOST_SOURCE);

export const isToBePromoted = (mysql: Mysql): boolean =>
  mysql.spec.follow?.promote === true || isSourceDeclaredLost(mysql);

export const acceptedDifferences = (mysql: Mysql): string =>
  requested(mysql, ANNOTATION.acceptDifferences)?.trim() ?? '';

/** crds/mysql.yaml explains each. */
export type ComparisonState =
  | 'Pending'
  | 'Comparing'
  | 'Equal'
  | 'Different'
  | 'Accepted'
  | 'Unsupported'
  | 'Skipped';

/** What a broken channel needs: time, a person, or a new copy of the data. */
export type Recovery = 'Automatic' | 'Manual' | 'NewCopy';

export type ReportedComparison = NonNullable<NonNullable<MysqlStatus['follow']>['comparison']>;

type Listed = ReportedComparison['differences'];

function named(listed: Listed = [], count = 0): string {
  const names = listed.map(({ kind, name }) => `${kind} ${name}`);
  return andMore(names, count);
}

/** Sentences with the names of what differs and of what is unknown, each after a space. */
export const findingsIn = (comparison: ReportedComparison | undefined): string =>
  [
    comparison?.differenceCount &&
      ` Different from the source: ${named(comparison.differences, comparison.differenceCount)}.`,
    comparison?.notComparedCount &&
      ` Not compared: ${named(comparison.notCompared, comparison.notComparedCount)}.`,
  ]
    .filter(Boolean)
    .join('');

/** For a follower that has been promoted, in the same form. */
export function remarksAfterPromotion({ comparison, differingAccounts }: MysqlStatus['follow'] = {}): string {
  if (comparison?.state === 'Accepted') return findingsIn(comparison);
  if (comparison?.state !== 'Skipped') return '';
  const accounts = differingAccounts
    ? ` These accounts differed on the source: ${differingAccounts.join(', ')}.`
    : '';
  return ` It was not compared with the source.${accounts}`;
}
