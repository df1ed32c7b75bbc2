/** Reports the pooler in the status. */
import type { StatusFragment } from '../../report/fragment.ts';

export const poolerStatus: StatusFragment = ({ pooler }) => ({ pooler: pooler.status });
