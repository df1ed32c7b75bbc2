/** Reports evidence of unlogged writes in the status. */
import type { ResyncFragment, StatusFragment } from '../../report/status-fragment-types.ts';

export const unloggedStatus: StatusFragment = ({ unlogged }) => ({ unloggedWrites: unlogged.status });

export const unloggedResync: ResyncFragment = ({ status }) => {
  const time = status.unloggedWrites?.series?.deferredUntil;
  return { deadlines: [time !== undefined && { reason: 'a deferred comparison is due', time }] };
};
