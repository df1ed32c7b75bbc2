/**
 * Entry point of the reconciler. It reads its configuration from the environment, creates the Kubernetes and
 * MySQL clients, and serves events until SIGTERM.
 */

import { startReconciler } from '../../src/controller/reconciler.ts';
import { KubernetesClient } from '../../src/kubernetes/client.ts';
import { credentialsFor } from '../../src/kubernetes/credentials.ts';
import { sender } from '../../src/kubernetes/request.ts';
import { MysqlMembers } from '../../src/mysql/client/members-client.ts';
import { clusterDomainOf } from '../../src/runtime/cluster-domain.ts';
import { help, readConfig, readFlags, reconcilerVariables } from '../../src/runtime/config.ts';
import { createLog } from '../../src/runtime/log.ts';
import { run } from '../../src/runtime/run-main.ts';
import { ownNamespace, serve } from '../../src/runtime/run-server-until-signal.ts';

const HELP = `The reconciler of mysql-operator: accepts CloudEvents on POST /, and reconciles the Mysql that each one names.

Options:
  --help                 this text

Environment:
${help(reconcilerVariables())}`;

async function main(): Promise<void> {
  if (readFlags(process.argv.slice(2), ['help']).has('help')) {
    console.log(HELP);
    return;
  }
  const namespace = ownNamespace();
  const CLUSTER_DOMAIN = process.env.CLUSTER_DOMAIN || clusterDomainOf(namespace);
  const config = readConfig({ ...process.env, CLUSTER_DOMAIN }, namespace);
  const log = createLog(config.logLevel);
  const clock = () => new Date();
  await serve(log, async () => {
    const send = sender(await credentialsFor(config));
    const cluster = new KubernetesClient({ send, clock, instance: config.instance });
    return startReconciler({ config, log, clock, cluster, members: new MysqlMembers() });
  });
}

run(main);
