/**
 * The doorbell is the TCP proxy behind the Services of a sleeping Mysql. It holds client connections and asks
 * the reconciler to wake the Mysql. It makes no decisions, and has neither a Kubernetes token nor a MySQL
 * password.
 */

import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import type { DoorbellStatus } from '../api/sleep-state-annotation.ts';
import { countWithNoun } from '../util/count-with-noun.ts';
import type { Log } from '../util/log-types.ts';
import { PrimaryDialer } from './dial-primary.ts';
import { hold, refuse } from './hold-client.ts';
import { notify, reachesReconciler } from './notify-reconciler.ts';
import type { DoorbellSettings } from './settings-from-env.ts';
import { WakeLoop } from './wake-loop.ts';

const HOLD_TIMEOUT_MS = 120_000;
const MAX_HELD = 1_000;

export interface Doorbell extends AsyncDisposable {
  readonly sqlPort: number;
  readonly statusPort: number;
  /** The number of connected clients, both those that wait and those that are relayed to the primary. */
  readonly clients: number;
}

export async function startDoorbell(settings: DoorbellSettings, log: Log): Promise<Doorbell> {
  const { mysql, host, timeout = HOLD_TIMEOUT_MS, maxHeld = MAX_HELD } = settings;
  const primary = new PrimaryDialer(settings.primary);
  const bell = new WakeLoop({
    greets: () => primary.greets(),
    notify: () => notify(settings, 'doorbell'),
    timeout,
    log,
  });
  const [namespace, name] = mysql.split('/');
  const clients = new Set<Socket>();
  let held = 0;

  const sql = createServer({ noDelay: true, keepAlive: true }, async (client) => {
    clients.add(client);
    client.on('error', () => undefined).once('close', () => clients.delete(client));
    if (held >= maxHeld)
      return refuse(
        client,
        `Mysql ${mysql} is waking, and holds ${countWithNoun(held, 'connection')} already. Try again`,
      );
    held += 1;
    const isInTime = await hold(client, primary, bell, timeout);
    held -= 1;
    if (!isInTime)
      refuse(
        client,
        `Mysql ${mysql} did not wake within ${timeout / 1_000} s. See: kubectl describe mysql ${name} -n ${namespace}`,
      );
  });

  const check = async (): Promise<DoorbellStatus> => {
    const [toPrimary, toReconciler] = await Promise.all([primary.greets(), reachesReconciler(settings)]);
    return { ringing: bell.isRinging, reachesPrimary: toPrimary, reachesFunction: toReconciler };
  };
  const status = createHttpServer(async ({ url }, response) => {
    const body = url === '/check' ? await check() : { ringing: bell.isRinging };
    response.setHeader('content-type', 'application/json').end(JSON.stringify(body));
  });

  const listen = async (server: Server, port: number): Promise<number> => {
    await once(server.listen({ port, host, backlog: maxHeld }), 'listening');
    return (server.address() as AddressInfo).port;
  };
  return {
    // Open the SQL port first, because the pod counts as ready once the status port responds.
    sqlPort: await listen(sql, settings.sqlPort),
    statusPort: await listen(status, settings.statusPort),
    get clients() {
      return clients.size;
    },
    async [Symbol.asyncDispose]() {
      bell.stop();
      for (const client of clients) client.destroy();
      status.closeAllConnections();
      await Promise.all([sql, status].map((server) => once(server.close(), 'close')));
    },
  };
}
