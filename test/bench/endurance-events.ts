/** Sends the ledger's transfers through a MysqlSource, and checks that each acknowledged one arrives. */
import { join } from 'node:path';
import { clientPod } from '../e2e/support/client-pod.ts';
import type { E2eTest } from '../e2e/support/e2e.ts';
import { kubectlLines, pollCluster } from '../e2e/support/kubectl.ts';
import type { Ledger } from './pairs/ledger.ts';

/** What a Mysql needs in its spec to have a source. */
export const FOR_SOURCES = {
  config: { binlog_row_metadata: 'FULL' },
  users: [
    { name: 'event_source', grants: [{ level: '*.*', privileges: ['REPLICATION SLAVE', 'REFERENCES'] }] },
  ],
};
const CATCH_UP_SECONDS = 300;

export async function streamTransfers(at: E2eTest, ledger: Ledger) {
  const received: number[] = [];
  const run = await clientPod(at, join(import.meta.dirname, 'endurance-sink.ts'), { name: 'sink' });
  const { stop } = kubectlLines(['-n', at.namespace, ...run], (line) => received.push(Number(line)));
  const { podIP } = (await at.get('pod', 'sink')).status;
  await at.apply({
    apiVersion: 'example.com/v1alpha1',
    kind: 'MysqlSource',
    metadata: { name: 'transfers' },
    spec: { mysql: { name: 'm' }, tables: ['orders.transfers'], sink: { uri: `http://${podIP}:8080/` } },
  });
  // A source sends no rows from before its start, so the check begins at the first one that arrives.
  const first = await pollCluster('the first event arrives', 300, async () => received[0]);
  return {
    /** Throws unless every transfer acknowledged so far soon arrives. Returns the numbers of events. */
    async check(): Promise<{ readonly acknowledged: number; readonly repeated: number }> {
      const expected = ledger.acknowledged().filter((id) => id >= first);
      await pollCluster('every acknowledged transfer has its event', CATCH_UP_SECONDS, async () => {
        const [lost, ...more] = new Set(expected).difference(new Set(received));
        if (lost !== undefined) throw new Error(`${1 + more.length} events are missing, from ${lost} on`);
        return true;
      });
      return { acknowledged: expected.length, repeated: received.length - new Set(received).size };
    },
    [Symbol.dispose]: stop,
  };
}
