/**
 * Entry point of the archiver. It reads its configuration from the environment, creates the Kubernetes and
 * MySQL clients, and serves events until SIGTERM.
 */
import { startArchiverServer } from '../../src/backup/archiver/start-server.ts';
import { KubernetesClient } from '../../src/kubernetes/client.ts';
import { credentialsFor } from '../../src/kubernetes/credentials.ts';
import { sender } from '../../src/kubernetes/request.ts';
import { MysqlMembers } from '../../src/mysql/client/members-client.ts';
import { archiveVariables, help, readArchiveConfig, readFlags } from '../../src/runtime/config.ts';
import { createLog } from '../../src/runtime/log.ts';
import { run } from '../../src/runtime/run-main.ts';
import { ownNamespace, serve } from '../../src/runtime/run-server-until-signal.ts';

const HELP = `The archiver of mysql-operator: accepts CloudEvents on POST /, and uploads the new binary log
transactions of the Mysql that each one names. It responds with 204 when the bucket is up to date,
202 while it is still uploading, and 503 after a failure.

Options:
  --help                 this text

Environment:
${help(archiveVariables())}`;

/**
 * The timeout for a query to a member. It is generous, because archiving is less urgent than a failover, and
 * the archiver reads responses late while it compresses the binary logs of other Mysqls.
 */
const MEMBER_TIMEOUT_MS = 3_000;

async function main(): Promise<void> {
  if (readFlags(process.argv.slice(2), ['help']).has('help')) {
    console.log(HELP);
    return;
  }
  const { env } = process;
  const config = readArchiveConfig(env, ownNamespace());
  const log = createLog(config.logLevel);
  const clock = () => new Date();
  await serve(log, async () => {
    const send = sender(await credentialsFor(config));
    const cluster = new KubernetesClient({ send, clock, instance: config.instance });
    const members = new MysqlMembers({ deadline: MEMBER_TIMEOUT_MS });
    return startArchiverServer({ config, log, clock, cluster, members, env });
  });
}

run(main);
