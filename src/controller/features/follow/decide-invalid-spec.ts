/** Validates a follower's spec. It rejects settings that would silently lose transactions of the source. */

import { isFromVelero } from '../../../api/velero-labels.ts';
import { optionLines } from '../../../mysql/config/validate-and-render-options.ts';
import type { Facts } from '../../facts/facts.ts';

/**
 * The mysqld options that skip or redirect replicated transactions, or start the channel outside the group.
 * They are listed without a leading `skip_`.
 */
const LOSSY: readonly string[] = [
  ...['replica', 'slave'].flatMap((word) => [`${word}_skip_errors`, `${word}_exec_mode`, `${word}_start`]),
  ...['do_db', 'do_table', 'wild_do_table', 'ignore_db', 'ignore_table', 'rewrite_db'].map(
    (rule) => `replicate_${rule}`,
  ),
];

export function followSpecErrors({ spec, follow, bootstrapRecord, observed }: Facts): readonly string[] {
  if (!spec.follow)
    return follow && !follow.isPromoted
      ? ['spec.follow may be removed only after the promotion: put it back, with promote: true']
      : [];
  if (spec.restore) return ['spec.follow and spec.restore both bring the first data: remove one'];
  if (!follow && bootstrapRecord && observed.access)
    return ['spec.follow is for a new Mysql, and this one has data: remove it'];
  // A new follower may find the retained volumes of an earlier one that was promoted. Accept them only if the
  // Mysql was created with `promote: true` or by Velero, which re-creates that promoted Mysql. Otherwise the
  // user expects the source's current data, which those volumes lack.
  const isFinished = spec.follow.promote === true || isFromVelero(observed.mysql);
  const wasCreatedPromoted = isFinished && observed.mysql.metadata.generation === 1;
  if (follow?.isPromoted && !bootstrapRecord && !wasCreatedPromoted)
    return [
      'spec.follow: the volumes hold an earlier Mysql that was promoted, and cannot follow again. To start with their data, remove spec.follow. ' +
        'Only if that was a rehearsal, delete this Mysql and its volume claims and apply it again, with another prefix for any backups: that loses every write since the promotion',
    ];
  return follow?.isPromoted
    ? []
    : optionLines(spec.config, LOSSY).map(
        (line) => `spec.config.${line.split(' ')[0]} could make a follower miss transactions: remove it`,
      );
}
