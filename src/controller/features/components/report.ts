/** The status field that lists the table definitions that use MD5() or SHA1(). */
import type { StatusFragment } from '../../report/status-fragment-types.ts';
import { hashingInTables } from './facts.ts';

export const componentsStatus: StatusFragment = (facts) => {
  const uses = hashingInTables(facts);
  return { classicHashingUses: uses.length > 0 ? [...uses] : undefined };
};
