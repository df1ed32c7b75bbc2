/** The status messages of a MysqlDatabase whose `ensure: absent` is refused. */
import type { TenantProblem } from './tenants-interface.ts';

const NOT_ITS_OWN =
  "Nothing was dropped: the database was not this object's, or another object asked for it. If the request is an old one, delete this object." +
  ' To ask again, set spec.confirmDrop to any new value: if this object may drop the database, its status then shows the value to use.';

/**
 * Describes a refused drop. `dropId` is the value of `confirmDrop` that would allow the drop, or undefined if
 * the object may not drop the database at all.
 */
export function dropRefusal(dropId?: string): TenantProblem {
  if (!dropId) return { reason: 'DropRefused', message: NOT_ITS_OWN };
  const message =
    'Nothing was dropped, because this request may be meant for an earlier database of that name, as after a rollback.' +
    ' To keep the database, remove ensure: absent.' +
    ` To drop it with all its data, set spec.confirmDrop to ${dropId}.`;
  return { reason: 'DropRefused', message, dropId };
}
