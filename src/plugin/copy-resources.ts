/** Copies the resources of a stored Mysql, which may have units that the CRD refuses in a new one. */
import type { MysqlSpec } from '../api/mysql.ts';

type Resources = MysqlSpec['resources'];

/**
 * Returns the resources without the wrong units with which pods can run, so that these cannot block a
 * restore. Thousandths of a byte become whole bytes, and a CPU limit of millions of cores is left out.
 */
export const copyResources = (resources: Resources): Resources =>
  resources &&
  Object.fromEntries(
    Object.entries(resources).map(([kind, amounts]) => [
      kind,
      Object.fromEntries(Object.entries(amounts).flatMap(copyAmount)),
    ]),
  );

function copyAmount([name, amount]: [string, string | number]): [string, string | number][] {
  const text = `${amount}`;
  if (name === 'cpu') return /[MGi]$/.test(text) ? [] : [[name, amount]];
  return [[name, /^[\d.]+m$/.test(text) ? Math.ceil(Number.parseFloat(text) / 1_000) : amount]];
}
