/** Reports the standing comparison of the members' rows in the status. */
import type { StatusFragment } from '../../report/status-fragment-types.ts';

export const comparisonStatus: StatusFragment = ({ comparison }) => ({ rowComparison: comparison.status });
