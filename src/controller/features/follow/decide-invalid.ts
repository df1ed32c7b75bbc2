/** What a follower's spec may not ask for. Each would lose transactions of the source without an error. */

import { isFromVelero } from '../../../api/velero.ts';
import { optionLines } from '../../../mysql/config/options.ts';
import type { Facts } from '../../facts/facts.ts';

/** They skip or redirect transactions, or start the channel outside the group. Without the prefix `skip_`. */
const LOSSY: readonly string[] = [
  ...['replica', 'slave'].flatMap((word) => [`${word}_skip_errors`, `${word}_exec_mode`, `${word}_start`]),
  ...['do_db', 'do_table', 'wild_do_table', 'ignore_db', 'ignore_table', 'rewrite_db'].map(
    (rule) => `replicate_${rule}`,
  ),
];

export function refusedFollow({ spec, follow, bootstrapRecord, observed }: Facts): readonly string[] {
  if (!spec.follow)
    return follow && !follow.isPromoted
      ? ['spec.follow may be removed only after the promotion: put it back, with promote: true']
      : [];
  if (spec.restore) return ['spec.follow and spec.restore both bring the first data: remove one'];
  if (!follow && bootstrapRecord && observed.access)
    return ['spec.follow is for a new Mysql, and this one has data: remove it'];
  // The manifest of a finished cutover starts with its data. A promotion that is asked for later is meant for the source's data of today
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
