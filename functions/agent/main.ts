/** Entry point of the agent in each member's pod. */
import { settingsFrom } from '../../src/agent/adapters/settings.ts';
import { runAgent } from '../../src/agent/agent.ts';

const HELP = `The member agent of mysql-operator: runs beside mysqld, reports on it, and does what must not wait for the function.
The operator runs it in the pod of each member, and sets POD_NAME, POD_NAMESPACE and CLUSTER.`;

/** In pino's format, without its memory. */
const log = (msg: string): void =>
  console.log(JSON.stringify({ level: 'info', time: new Date().toISOString(), msg }));

async function main(): Promise<void> {
  if (process.argv.includes('--help')) return console.log(HELP);
  const ending = new AbortController();
  for (const signal of ['SIGTERM', 'SIGINT']) process.on(signal, () => ending.abort());
  await runAgent(settingsFrom(process.env), log, ending.signal);
  // work in the background may still wait for a server
  process.exit(0);
}

main().catch((error: Error) => {
  console.error(error.message);
  process.exit(2);
});
