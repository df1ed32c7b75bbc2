/** Entry point of a MysqlSource's pod, which sends the committed changes of a Mysql as CloudEvents. */
import { runSource } from '../../src/event-source/run.ts';
import { settingsFrom } from '../../src/event-source/settings-from-env.ts';
import { credentialsFor } from '../../src/kubernetes/credentials.ts';
import { sender } from '../../src/kubernetes/request.ts';
import { log } from '../../src/runtime/minimal-json-logger.ts';
import { runLogged } from '../../src/runtime/run-logged.ts';

const HELP = `The source of mysql-operator: reads the binary log of a Mysql, and posts its row changes to a sink as CloudEvents.
The operator runs it for each MysqlSource, and sets SOURCE_SETTINGS, PRIMARY, MEMBERS, POD_NAME and NUDGE_URL.`;

async function main(): Promise<void> {
  if (process.argv.includes('--help')) return console.log(HELP);
  const settings = settingsFrom(process.env);
  const {
    KUBECONFIG: kubeconfig,
    KUBERNETES_SERVICE_HOST: apiHost,
    KUBERNETES_SERVICE_PORT: apiPort = '443',
  } = process.env;
  const api = sender(await credentialsFor({ kubeconfig, apiHost, apiPort }));
  const ending = new AbortController();
  process.once('SIGTERM', () => ending.abort());
  await runSource({ settings, api, log, signal: ending.signal });
  process.exit(0);
}

runLogged(main);
