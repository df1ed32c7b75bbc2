/** Checks the startup and shutdown of the reconciler's process. */
import assert from 'node:assert/strict';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, test } from 'node:test';
import { serveCluster } from '../../../src/dev/fakes/serve-cluster.ts';
import { type Child, runFunction } from './child.ts';
import { notify, send } from './server.ts';

const portOf = async (child: Child): Promise<number> => Number((await child.until(/"port":(\d+)/))[1]);

describe('the process of the function, at its start', () => {
  test("the reconciler's --help lists its environment variables and exits 0", async () => {
    await using child = runFunction('reconcile', { args: ['--help'] });
    assert.equal(await child.ended, 0);
    assert.match(child.output(), /REPLY_BUDGET_MS .*\(2000\)/);
  });

  const wrong: [string, { args?: string[]; env?: Record<string, string> }, number, RegExp][] = [
    ['an argument', { args: ['--prot', '1'] }, 2, /^Unknown option '--prot'.*--help/],
    ['a variable', { env: { PORT: 'http' } }, 2, /^PORT must be a whole number/],
    ['a kubeconfig', { env: { KUBECONFIG: '/absent' } }, 1, /^cannot use the kubeconfig \/absent: /],
  ];
  for (const [what, options, code, message] of wrong) {
    test(`when started with an invalid setting (${what}), the reconciler prints a one-line error and exits`, async () => {
      await using child = runFunction('reconcile', options);
      assert.equal(await child.ended, code);
      assert.match(child.output(), message);
      assert.equal(child.output().trim().split('\n').length, 1);
    });
  }

  test('the reconciler names its port and exits 1 when the port is already in use', async () => {
    const taken = createServer();
    await new Promise<void>((resolve) => taken.listen(0, resolve));
    const { port } = taken.address() as AddressInfo;
    await using cleanup = new AsyncDisposableStack();
    cleanup.defer(() => void taken.close());
    await using child = runFunction('reconcile', { env: { PORT: `${port}` } });
    assert.equal(await child.ended, 1);
    assert.match(child.output(), new RegExp(`PORT ${port} cannot be listened on: .*EADDRINUSE`));
  });

  test('the reconciler passes its readiness probe without an API server, but answers events with 503', async () => {
    await using child = runFunction('reconcile', { env: { PORT: '0', REPLY_BUDGET_MS: '60000' } });
    const port = await portOf(child);
    const ready = await send(port, { method: 'GET', path: '/healthz' });
    assert.deepEqual([ready.status, ready.body], [200, '']);
    assert.equal((await send(port, notify('default/orders'))).status, 503);
  });
});

describe('the process of the function, at its end', () => {
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    test(`after ${signal}, the reconciler finishes the running reconcile, answers its event and exits 0`, async () => {
      const asked = Promise.withResolvers<void>();
      const goOn = Promise.withResolvers<undefined>();
      await using served = await serveCluster({
        intercept: () => {
          asked.resolve();
          return goOn.promise;
        },
      });
      await using child = runFunction('reconcile', { api: served.api.url, env: { PORT: '0' } });
      const port = await portOf(child);
      const answer = send(port, notify('default/orders'));
      await asked.promise;
      child.process.kill(signal);
      // When the process refuses connections, it has received the signal.
      for (let open = true; open;) {
        open = await send(port, { method: 'GET' }).then(
          () => true,
          () => false,
        );
      }
      goOn.resolve(undefined);
      assert.equal((await answer).status, 204);
      assert.equal(await child.ended, 0);
      assert.match(child.output(), /"state":"Gone"/);
      assert.match(child.output(), /"drained":true/);
    });
  }

  test('an idle reconciler exits 0 on SIGTERM', async () => {
    await using child = runFunction('reconcile', { env: { PORT: '0' } });
    await portOf(child);
    child.process.kill('SIGTERM');
    assert.equal(await child.ended, 0);
  });

  test('the reconciler logs an unhandled promise rejection with its stack, and exits 1', async () => {
    const preload = "process.on('SIGUSR2', () => void Promise.reject(new Error('forgotten')))";
    const NODE_OPTIONS = `--import=data:text/javascript,${encodeURIComponent(preload)}`;
    await using child = runFunction('reconcile', { env: { PORT: '0', NODE_OPTIONS } });
    await portOf(child);
    child.process.kill('SIGUSR2');
    assert.equal(await child.ended, 1);
    assert.match(child.output(), /"level":"fatal".*"message":"forgotten","stack":/);
  });
});
