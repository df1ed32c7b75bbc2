/**
 * Entry point of the seed Job, which makes the initial data copy for a Mysql that replicates from another
 * server (spec.follow).
 */
import { existsSync, writeFileSync } from 'node:fs';
import { isExpected } from '../../src/backup/job/format-termination-message.ts';
import { readHttpProxySettings } from '../../src/backup/job/read-http-proxy-settings.ts';
import { readSettings } from '../../src/backup/job/settings.ts';
import { storeFrom } from '../../src/backup/store/from-env.ts';
import { Retryable } from '../../src/errors.ts';
import { parseFollowSettings } from '../../src/mysql/config/follow-settings-codec.ts';
import { CopyFailed } from '../../src/mysql/copy/copy-errors.ts';
import { killsSettled } from '../../src/mysql/sql/session.ts';
import { withPrivateServer } from '../../src/private-server/control-temporary-mysqld.ts';
import { InvalidConfig } from '../../src/runtime/config.ts';
import { run } from '../../src/runtime/run-main.ts';
import type { Bucket } from '../../src/seed/check-bucket-for-newer-data.ts';
import { readSourceLogin } from '../../src/seed/connect-to-source.ts';
import { seed } from '../../src/seed/seed.ts';
import { ServerSteps } from '../../src/seed/seed-job-step-implementations.ts';
import { messageOf } from '../../src/util/error-message.ts';

const HELP = `seed

Checks the source of spec.follow, and copies it to the volume of member 0. It needs serve.sh in a container beside it.

Environment:
  FOLLOW_SOURCE          seed HOST PORT verify|encrypt
  FOLLOW_GROUP           the follower's group name
  FOLLOW_SECRET          folder with username, password and ca.crt (/etc/mysql-follow)
  STORE_BUCKET           refuse the copy if this bucket has newer data; backup --help lists the other store variables
  CONFIG                 folder with my.cnf (/etc/mysql-operator)
  VOLUME                 folder where the data volume is mounted (/var/lib/mysql)
  RUN                    folder that both containers share (/var/run/mysqld)

Exit code: 0 done, 1 failed, 2 wrong usage. The outcome is written to TERMINATION_LOG.`;

const say = (text: string): void => console.log(`${new Date().toISOString().replace(/\.\d+/, '')} ${text}`);

function end(message: string, exitCode: number): never {
  const log = process.env.TERMINATION_LOG || '/dev/termination-log';
  // The kubelet creates the termination log, so the file is missing outside a pod.
  if (existsSync(log)) writeFileSync(log, message);
  // Exit explicitly, because open connections would keep the process alive.
  process.exit(exitCode);
}

function fail(error: unknown): never {
  if (isExpected(error) || error instanceof CopyFailed) {
    say(messageOf(error));
    return end(messageOf(error), 1);
  }
  // Log only the stack, because a driver error also carries the SQL statement with its data. The termination
  // message is generic, since it goes into the status, whose readers may have no right to see the data.
  console.error(error instanceof Error ? error.stack : error);
  return end('the seed has failed: the log of the Job says why', 1);
}

const bucketIn = (env: NodeJS.ProcessEnv, signal: AbortSignal): Bucket | undefined =>
  env.STORE_BUCKET
    ? { settings: readSettings(env), store: storeFrom({ ...readHttpProxySettings(), ...env }), signal }
    : undefined;

async function main(): Promise<void> {
  const { env, argv } = process;
  if (argv[2] === '--help') {
    console.log(HELP);
    return;
  }
  const settings = parseFollowSettings(env.FOLLOW_SOURCE ?? '');
  if (!settings || !env.FOLLOW_GROUP || argv.length > 2)
    throw new InvalidConfig('seed needs FOLLOW_SOURCE and FOLLOW_GROUP, and takes no argument (see --help)');
  const places = {
    volume: env.VOLUME || '/var/lib/mysql',
    config: env.CONFIG || '/etc/mysql-operator',
    group: env.FOLLOW_GROUP,
  };
  const readSource = () => readSourceLogin(settings, env.FOLLOW_SECRET || '/etc/mysql-follow');
  const ending = new AbortController();
  process.on('uncaughtException', fail);
  for (const signal of ['SIGTERM', 'SIGINT'] as const)
    process.once(signal, () => ending.abort(new Retryable(`the seed was ended by ${signal}`)));
  const outcome = await withPrivateServer(env, ending.signal, (server) =>
    seed({
      server,
      steps: new ServerSteps(server, { ...places, bucket: bucketIn(env, server.signal) }, say),
      readSource,
      say,
    }),
  )
    .finally(killsSettled)
    .catch(fail);
  end(outcome, 0);
}

run(main);
