/**
 * Entry point of the resync CronJob. It goes through all Mysqls once, posts an event for those that may need
 * work, and logs a summary. It exits with 0 only if every list was read and every event was delivered.
 */

import { refKey } from '../../src/api/object-names-labels-and-ports.ts';
import { resync } from '../../src/controller/resync/resync.ts';
import { KubernetesClient } from '../../src/kubernetes/client.ts';
import { credentialsFor } from '../../src/kubernetes/credentials.ts';
import { sender } from '../../src/kubernetes/request.ts';
import { agentBuildDigest } from '../../src/runtime/agent-build-digest.ts';
import { help, readFlags, readResyncConfig, resyncVariables } from '../../src/runtime/config.ts';
import { cloudEventPoster } from '../../src/runtime/event/post.ts';
import { RESYNC } from '../../src/runtime/event/route-to-mysql.ts';
import { createLog } from '../../src/runtime/log.ts';
import { run } from '../../src/runtime/run-main.ts';

const HELP = `The resync of mysql-operator: posts an event to the reconciler for each Mysql that may need work,
and for every Mysql once an hour. The archiver gets an event for each Mysql whose binary log archive is behind,
and twice an hour for every Mysql with an archive, so that it checks the bucket.

Options:
  --all                  post an event for every Mysql
  --wake                 post only a test event, to check that the reconciler responds
  --help                 this text

Environment:
${help(resyncVariables())}

Exit code: 0 all events delivered, 1 a delivery or an API request failed, 2 wrong usage.`;

async function main(): Promise<void> {
  const flags = readFlags(process.argv.slice(2), ['all', 'wake', 'help']);
  if (flags.has('help')) {
    console.log(HELP);
    return;
  }
  const config = readResyncConfig(process.env);
  const log = createLog(config.logLevel);
  const clock = () => new Date();
  const started = performance.now();
  const post = cloudEventPoster({ ...config, type: RESYNC, from: 'resync', clock });
  if (flags.has('wake')) {
    const why = await post({ namespace: 'default', name: 'nobody' }, AbortSignal.timeout(config.deadline));
    log.info(
      { ...(why && { why }), seconds: Math.round(performance.now() - started) / 1_000 },
      why ? 'no answer' : 'answered',
    );
    process.exit(why ? 1 : 0);
  }
  const cluster = new KubernetesClient({
    send: sender(await credentialsFor(config)),
    clock,
    instance: 'mysql-operator-resync',
  });
  const result = await resync(
    {
      ...config,
      cluster,
      clock,
      agentBuild: agentBuildDigest(),
      all: flags.has('all'),
      post,
      postToArchive:
        config.archiveSink &&
        cloudEventPoster({
          sink: config.archiveSink,
          type: RESYNC,
          from: 'resync',
          clock,
          tries: 1,
          timeout: 10_000,
        }),
      onUndelivered: (ref, why) => log.warn({ cluster: refKey(ref), why }, 'event not delivered'),
    },
    AbortSignal.timeout(config.deadline),
  );
  const seconds = Math.round(performance.now() - started) / 1_000;
  const peakMiB = Math.round(process.resourceUsage().maxRSS / 1_024);
  log[result.failure ? 'error' : 'info']({ ...result, seconds, peakMiB }, 'resync ended');
  // Exit explicitly, because open connections would keep the process alive.
  process.exit(result.undelivered > 0 || result.failure ? 1 : 0);
}

run(main);
