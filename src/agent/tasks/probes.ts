/** Tells the operator whether this pod reaches another member's administrative port. */
import { type Address, probeResult } from '../../mysql/group/probe.ts';
import { withTimeout } from '../../util/with-timeout.ts';
import type { Context, Task } from './task.ts';

export interface ProbesPort {
  /** By the id of the session that asks. */
  requests(): Promise<ReadonlyMap<string, Address>>;
  /** Never rejects. */
  reaches(address: Address): Promise<boolean>;
}

/** A bootstrap is waiting, so a quick result is published in the same tick. */
const WAIT_MS = 250;

export function probing({ clock, publish }: Context, port: ProbesPort): Task {
  const probes = new Map<string, { result?: string }>();

  async function start([id, address]: readonly [string, Address]): Promise<void> {
    const probe: { result?: string } = {};
    probes.set(id, probe);
    probe.result = probeResult(id, await port.reaches(address));
  }

  return async () => {
    const requests = await port.requests();
    for (const id of probes.keys()) if (!requests.has(id)) probes.delete(id);
    const started = [...requests].filter(([id]) => !probes.has(id)).map(start);
    if (started.length > 0) await withTimeout(Promise.all(started), WAIT_MS, undefined, clock);
    const results = [...probes.values()].flatMap(({ result }) => result ?? []);
    publish('probes', results);
  };
}
