/** Entry point of the doorbell of a Mysql with spec.sleep. */
import { startDoorbell } from '../../src/doorbell/doorbell.ts';
import { settingsFrom } from '../../src/doorbell/settings.ts';
import { log } from '../../src/runtime/plain-log.ts';

const HELP = `The doorbell of mysql-operator: holds connections to a sleeping Mysql, asks the function to wake it, and relays them to its primary.
The operator runs it for each Mysql with spec.sleep, and sets DATABASE, PRIMARY and NUDGE_URL.`;

/** Milliseconds that kube-proxy may still send clients here. */
const ROUTE_LAG = 2_000;

async function main(): Promise<void> {
  if (process.argv.includes('--help')) return console.log(HELP);
  const doorbell = await startDoorbell(settingsFrom(process.env), log);
  log(`listening on port ${doorbell.sqlPort}`);
  // its clients have the pod's grace period
  process.once('SIGTERM', () => setInterval(() => doorbell.clients === 0 && process.exit(0), ROUTE_LAG));
}

main().catch((error: Error) => {
  console.error(error.message);
  process.exit(2);
});
