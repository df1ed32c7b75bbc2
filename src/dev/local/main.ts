/** `npm start`: the whole loop on one machine, or the function alone against a real cluster. */
import { setTimeout as pause } from 'node:timers/promises';
import { startFunction } from '../../controller/function.ts';
import { Permanent } from '../../errors.ts';
import { KubernetesClient } from '../../kubernetes/client.ts';
import { kubeconfigCredentials } from '../../kubernetes/credentials.ts';
import { sender } from '../../kubernetes/request.ts';
import { MysqlMembers } from '../../mysql/client/client.ts';
import { InvalidConfig, readConfig } from '../../runtime/config.ts';
import { applyCommand } from '../paths.ts';
import { applyFile, type Embedded, startEmbedded } from './embedded.ts';
import { whenInterrupted } from './interrupt.ts';
import { RESYNC_COMMAND } from './invocation.ts';
import { HELP, InvalidOption, parseOptions, type StartOptions } from './options.ts';
import { Show } from './show/show.ts';

const interrupted = whenInterrupted();
// as in `npm start | head`
process.stdout.on('error', () => process.exit(1));

async function main(): Promise<number> {
  const options = parseOptions(process.argv.slice(2));
  if (options.help) {
    console.log(HELP);
    return 0;
  }
  const show = new Show(options.json);
  return options.kubeconfig ? onRealCluster(options, options.kubeconfig, show) : onThisMachine(options, show);
}

async function onThisMachine(options: StartOptions, show: Show): Promise<number> {
  await using embedded = await startEmbedded(options, show);
  introduce(show, embedded);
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

function introduce(show: Show, { sink, kubeconfig, page }: Embedded): void {
  const primary = `"$(kubectl get mysql mysql-sample -o jsonpath='{.status.primary}')"`;
  show.say(
    `
See it live              ${page}
The function listens on  ${sink}
kubectl works with       export KUBECONFIG=${kubeconfig}
Post an event by hand    curl -i ${sink} -X POST -H 'ce-specversion: 1.0' -H 'ce-id: 1' -H 'ce-source: me' \\
                           -H 'ce-type: com.example.mysql.nudge' -H 'ce-subject: default/mysql-sample'
Look at everything       KUBECONFIG=${kubeconfig} K_SINK=${sink} ${RESYNC_COMMAND} --all
Then try                 kubectl get mysql -w
                         kubectl scale mysql mysql-sample --replicas 5
a switchover             kubectl delete pod ${primary}
a failover               kubectl delete pod ${primary} --force
a full outage            kubectl delete pod --all --force
Add a database           ${applyCommand('mysqldatabase-sample.yaml')}
Back it up               ${applyCommand('mysql-backup.yaml')}
after a rolling update   kubectl wait mysql/mysql-sample --for=condition=Protected --timeout=300s
back it up again         kubectl create job mysql-sample-backup-now --from=cronjob/mysql-sample-backup
and get a copy           ${applyCommand('mysql-restore.yaml')}
Ctrl-C ends it.
`,
    { sink, kubeconfig, page },
  );
}

async function onRealCluster(options: StartOptions, kubeconfig: string, show: Show): Promise<number> {
  const clock = () => new Date();
  const config = readConfig({ ...process.env, PORT: `${options.port}` }, undefined);
  const send = sender(await kubeconfigCredentials(kubeconfig));
  const server = await startFunction({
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
    `The function listens on ${sink} and acts on the cluster of ${kubeconfig}, one event at a time: post them by hand.
It must reach the pods' addresses: run it where they are routed.`,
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
