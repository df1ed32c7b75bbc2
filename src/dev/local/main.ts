/**
 * The entry point of `npm start`. It runs the whole operator on an embedded cluster, or only the reconciler
 * against a real cluster.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { startReconciler } from '../../controller/reconciler.ts';
import { Permanent } from '../../errors.ts';
import { KubernetesClient } from '../../kubernetes/client.ts';
import { kubeconfigCredentials } from '../../kubernetes/credentials.ts';
import { sender } from '../../kubernetes/request.ts';
import { MysqlMembers } from '../../mysql/client/members-client.ts';
import { InvalidConfig, readConfig } from '../../runtime/config.ts';
import { HELP, InvalidOption, parseOptions, type StartOptions } from './options.ts';
import { Printer } from './output/printer.ts';
import { applyFile, startEmbedded } from './start-embedded-operator.ts';
import { startupBanner } from './startup-banner.ts';
import { whenInterrupted } from './wait-for-interrupt.ts';

const interrupted = whenInterrupted();
// Exit quietly when standard output is closed, as in `npm start | head`.
process.stdout.on('error', () => process.exit(1));

async function main(): Promise<number> {
  const options = parseOptions(process.argv.slice(2));
  if (options.help) {
    console.log(HELP);
    return 0;
  }
  const show = new Printer(options.format);
  return options.kubeconfig ? onRealCluster(options, options.kubeconfig, show) : onThisMachine(options, show);
}

async function onThisMachine(options: StartOptions, show: Printer): Promise<number> {
  await using embedded = await startEmbedded(options, show);
  const { sink, kubeconfig, page } = embedded;
  show.say(startupBanner(embedded, options), { sink, kubeconfig, page });
  const mysqls = options.file ? applyFile(embedded.cluster, options.file) : [];
  if (!options.once) {
    await interrupted;
    show.say('\nending', { ending: true });
    return 0;
  }
  if (mysqls.length === 0) throw new InvalidOption(`--once needs a Mysql, and ${options.file} has none`);
  const tooLate = new AbortController();
  const nodes = await Promise.race([
    embedded.ready(mysqls),
    interrupted.then(() => undefined),
    pause(options.timeout * 1_000, undefined, { signal: tooLate.signal }),
  ]);
  tooLate.abort();
  show.result({ ready: nodes !== undefined, seconds: show.seconds, ...embedded.counts, nodes: nodes ?? [] });
  return nodes ? 0 : 1;
}

async function onRealCluster(options: StartOptions, kubeconfig: string, show: Printer): Promise<number> {
  const clock = () => new Date();
  const config = readConfig({ ...process.env, PORT: `${options.port}` }, undefined);
  const send = sender(await kubeconfigCredentials(kubeconfig));
  const server = await startReconciler({
    config,
    clock,
    log: show.log,
    host: '127.0.0.1',
    members: new MysqlMembers(),
    cluster: new KubernetesClient({ send, clock, instance: 'local' }),
    onReconcile: (ref, result) => show.reconcile(ref, result),
  });
  const sink = `http://127.0.0.1:${server.port}/`;
  show.say(
    `The reconciler listens on ${sink} and acts on the cluster of ${kubeconfig}.
No event source is connected, so post events by hand. This machine must be able to reach the pods' IP addresses.`,
    { sink, kubeconfig },
  );
  await interrupted;
  await server.close();
  return 0;
}

main().then(
  (code) => process.exit(code),
  (error: unknown) => {
    const usage = error instanceof InvalidOption || error instanceof InvalidConfig;
    const expected = usage || error instanceof Permanent || (error instanceof Error && 'code' in error);
    console.error(expected ? error.message : error);
    process.exit(usage ? 2 : 1);
  },
);
