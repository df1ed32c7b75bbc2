/** Entry point of the archive function: environment → ports → server, and a clean end on SIGTERM. */
import { startArchive } from '../../src/backup/archiver/function.ts';
import { KubernetesClient } from '../../src/kubernetes/client.ts';
import { credentialsFor } from '../../src/kubernetes/credentials.ts';
import { sender } from '../../src/kubernetes/request.ts';
import { MysqlMembers } from '../../src/mysql/client/client.ts';
import { archiveVariables, help, readArchiveConfig, readFlags } from '../../src/runtime/config.ts';
import { createLog } from '../../src/runtime/log.ts';
import { run } from '../../src/runtime/run.ts';
import { ownNamespace, serve } from '../../src/runtime/serve.ts';

const HELP = `The archive function of mysql-operator: takes CloudEvents on POST /, and brings to the bucket what the members of that Mysql have logged since
the last time. It answers 204 when all of it is there, 202 while it is at work, and 503 when it has failed.

Options:
  --help                 this text

Environment:
${help(archiveVariables())}`;

/** Milliseconds. Nobody waits for this function as for a failover, and while it compresses the logs of other clusters, it reads answers late. */
const MEMBER_DEADLINE = 3_000;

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
    const members = new MysqlMembers({ deadline: MEMBER_DEADLINE });
    return startArchive({ config, log, clock, cluster, members, env });
  });
}

run(main);
