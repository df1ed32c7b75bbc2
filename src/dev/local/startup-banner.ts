/** The text that `npm start` prints first: its addresses, and commands to try. */
import { applyCommand } from '../paths.ts';
import { RESYNC_COMMAND } from './command-names-for-help.ts';
import { SAMPLE, type StartOptions } from './options.ts';

interface Addresses {
  readonly sink: string;
  readonly kubeconfig: string;
  readonly page: string;
}

/** A shell expression for the name of the sample's primary pod. */
const PRIMARY = `"$(kubectl get mysql mysql-sample -o jsonpath='{.status.primary}')"`;

export const startupBanner = (addresses: Addresses, { format, file }: StartOptions): string => `
See it live              ${addresses.page}
Reconciler listens on    ${addresses.sink}
kubectl works with       export KUBECONFIG=${addresses.kubeconfig}
${format === 'summary' ? summary(file === SAMPLE) : allCommands(addresses)}
`;

const summary = (appliesSample: boolean): string => `
Run that export in a second terminal. ${appliesSample ? sampleCommands() : LIST_COMMAND}

Changes of state follow. --verbose adds every event and write, and more commands. Press Ctrl-C to stop.`;

const LIST_COMMAND = `Then try:
  List the Mysqls        kubectl get mysql --all-namespaces`;

const sampleCommands = (): string => `Once the sample is Healthy, try:
  Add two members        kubectl scale mysql mysql-sample --replicas 5
  Cause a failover       kubectl delete pod ${PRIMARY} --force
  Add a database         ${applyCommand('mysqldatabase-sample.yaml')}`;

const allCommands = ({ sink, kubeconfig }: Addresses): string => `
Post an event by hand    curl -i ${sink} -X POST -H 'ce-specversion: 1.0' -H 'ce-id: 1' -H 'ce-source: me' \\
                           -H 'ce-type: com.example.mysql.nudge' -H 'ce-subject: default/mysql-sample'
Look at everything       KUBECONFIG=${kubeconfig} K_SINK=${sink} ${RESYNC_COMMAND} --all
Then try                 kubectl get mysql -w
                         kubectl scale mysql mysql-sample --replicas 5
a switchover             kubectl delete pod ${PRIMARY}
a failover               kubectl delete pod ${PRIMARY} --force
a full outage            kubectl delete pod --all --force
Add a database           ${applyCommand('mysqldatabase-sample.yaml')}
Print its row changes    ${applyCommand('mysqlsource-sample.yaml')}
Back it up               ${applyCommand('mysql-backup.yaml')}
after a rolling update   kubectl wait mysql/mysql-sample --for=condition=Protected --timeout=300s
back it up again         kubectl create job mysql-sample-backup-now --from=cronjob/mysql-sample-backup
and get a copy           ${applyCommand('mysql-restore.yaml')}
Press Ctrl-C to stop.`;
