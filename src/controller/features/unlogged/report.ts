/** Reports evidence of unlogged writes in the status. */
import type { StatusFragment } from '../../report/fragment.ts';

export const unloggedStatus: StatusFragment = ({ unlogged }) => ({ unloggedWrites: unlogged.status });
