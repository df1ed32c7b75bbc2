/**
 * Runs a sysbench workload on several servers in alternation, so that a change in the machine's speed affects
 * all of them alike.
 */
import { spreadOf } from '../support/spread.ts';
import { sysbench, TABLES, transactionsIn, WORKLOADS } from '../support/sysbench.ts';
import { type Ports, sqlOn } from './sql-servers.ts';

export interface Plan {
  readonly rows: number;
  readonly workloads: readonly (keyof typeof WORKLOADS)[];
  readonly turns: number;
  readonly seconds: number;
}

/**
 * Runs sysbench once, and returns the transactions per second. The time includes waiting for the secondaries
 * to apply them, so that replica lag cannot inflate the result.
 */
export async function turn(
  [primary = 0, ...others]: Ports,
  workload: readonly string[],
  plan: Plan,
): Promise<number> {
  const began = performance.now();
  const output = await sysbench(primary, plan.rows, [...workload, `--time=${plan.seconds}`, 'run']);
  for (const port of others) {
    const [row] = await sqlOn(primary, 'SELECT @@gtid_executed AS executed');
    await sqlOn(port, `DO WAIT_FOR_EXECUTED_GTID_SET('${row?.executed}', 600)`);
  }
  return (transactionsIn(output) * 1_000) / (performance.now() - began);
}

async function warmUp(port: number): Promise<void> {
  for (let table = 1; table <= TABLES; table += 1)
    await sqlOn(
      port,
      `SELECT MAX(pad) FROM sbtest.sbtest${table}`,
      `SELECT SUM(k) FROM sbtest.sbtest${table}`,
    );
}

/**
 * Runs sysbench on each set of servers, and prints a JSON line for each workload and set. Throughput is also
 * given relative to the first set, which is the baseline.
 */
export async function compare(contenders: Readonly<Record<string, Ports>>, plan: Plan): Promise<void> {
  await Promise.all(Object.values(contenders).flat().map(warmUp));
  for (const workload of plan.workloads) {
    const args = WORKLOADS[workload];
    console.error(`… ${workload}`);
    const all = Object.entries(contenders).map(([name, ports]) => ({ name, ports, rates: [] as number[] }));
    for (const { ports } of all) await turn(ports, args, plan);
    for (let done = 0; done < plan.turns; done += 1)
      for (const { ports, rates } of done % 2 ? all.toReversed() : all)
        rates.push(await turn(ports, args, plan));
    for (const { name, rates } of all) {
      const ratios = rates.map((rate, index) => Number((rate / Number(all[0]?.rates[index])).toFixed(2)));
      const { median: ratio, least, most } = spreadOf(ratios);
      const perSecond = Math.round(spreadOf(rates).median);
      console.log(JSON.stringify({ rows: plan.rows, workload, name, perSecond, ratio, least, most }));
    }
  }
}
