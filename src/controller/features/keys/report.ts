/** The status field that says which kind of foreign keys the members run with. */
import type { StatusFragment } from '../../report/status-fragment-types.ts';
import { foreignKeysOf } from './facts.ts';

export const foreignKeysStatus: StatusFragment = (facts) => ({ foreignKeys: foreignKeysOf(facts) });
