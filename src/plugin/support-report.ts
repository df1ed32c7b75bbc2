/**
 * `kubectl mysql report`: collects objects, Events and logs into one archive for remote support, with secret
 * values redacted.
 */

import { createWriteStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import type { Pod, Secret } from 'kubernetes-types/core/v1.d.ts';
import { pack } from 'tar-stream';
import type { Mysql } from '../api/mysql.ts';
import { AGENT_CONTAINER, LABEL, SERVER_CONTAINER } from '../api/object-names-labels-and-ports.ts';
import { messageOf } from '../util/error-message.ts';
import { CommandError, Forbidden, type Kubectl } from './client/kubectl.ts';
import { OPERATOR_NAMESPACE } from './client/operator-mode.ts';
import { DATABASE_RESOURCE, databasesOf } from './list-mysql-databases.ts';
import { shareableLog, withRedactedMessages } from './redact-logs.ts';
import { filesOfSources } from './report-sources.ts';

/**
 * The kinds to collect from the operator's namespace, by file. Each mode has its own file, because kubectl
 * fails as a whole if one kind is not installed or may not be read.
 */
const OPERATOR_KINDS: Readonly<Record<string, string>> = {
  'operator.yaml': 'cronjob,job,pod',
  'operator-knative.yaml': 'ksvc,apiserversource',
  'operator-deployments.yaml': 'deployment,service',
};
/** The minimum length of a Secret value to redact. Shorter values would also match ordinary words. */
const MIN_SECRET_LENGTH = 6;
/**
 * Matches the keys of the operator's Secrets that are not redacted, because their values are not confidential
 * and appear in many other places.
 */
const PUBLIC_KEY_NAME =
  /^(type|provider|username|host|read-host|port|database|group-name|ca\.crt|tls\.crt|earlier)$/;
/** The number of lines to collect from the end of each container's log. */
const LOG_TAIL_LINES = 5_000;

const NOT_READ = 'not read: ';

/** The contents of a report, keyed by file name. If something could not be read, its file holds the error. */
type Files = Record<string, string>;

export async function collectSupportReport(kubectl: Kubectl, name: string | undefined): Promise<Files> {
  const files: Files = {};
  const add = async (file: string, args: readonly string[]): Promise<void> => {
    files[file] = withRedactedMessages(file, await kubectl.text(args).catch(notRead));
  };
  const label = name ? `${LABEL.cluster}=${name}` : `${LABEL.app}=mysql,!${LABEL.source}`;
  const jobs = name ? `${LABEL.jobOf}=${name}` : LABEL.jobOf;
  await Promise.all([
    add('mysqls.yaml', ['get', 'mysql', ...(name ? [name] : []), '-o', 'yaml']),
    add('objects.yaml', [
      'get',
      'statefulset,service,configmap,pvc,pdb,pod,cronjob',
      '-l',
      label,
      '-o',
      'yaml',
    ]),
    add('jobs.yaml', ['get', 'job,pod', '-l', jobs, '-o', 'yaml']),
    add('events.txt', ['get', 'events', '--sort-by=.metadata.creationTimestamp']),
    add('nodes.txt', ['get', 'nodes', '-o', 'wide']),
    add('version.txt', ['version']),
    add('crd.yaml', ['get', 'crd', 'mysqls.example.com', '-o', 'yaml']),
    add('crd-mysqldatabase.yaml', ['get', 'crd', DATABASE_RESOURCE, '-o', 'yaml']),
    // Include the namespace's own MysqlDatabases, which may refer to Mysqls in other namespaces.
    name ? undefined : add('mysqldatabases.yaml', ['get', DATABASE_RESOURCE, '-o', 'yaml']),
    ...Object.entries(OPERATOR_KINDS).map(([file, kinds]) =>
      add(file, ['get', kinds, '-o', 'yaml', `--namespace=${OPERATOR_NAMESPACE}`]),
    ),
    add('storageclasses.txt', ['get', 'storageclasses']),
  ]);
  const texts = Object.values(files);
  if (texts.every((text) => text.startsWith(NOT_READ)))
    throw new CommandError(`nothing can be read: ${texts[0]?.slice(NOT_READ.length).trim()}`);
  const mysqls = await kubectl
    .list<Mysql>('mysql', ...(name ? [`--field-selector=metadata.name=${name}`] : []))
    .catch(() => []);
  if (mysqls.length > 0)
    files['mysqldatabases-of-mysqls.json'] = JSON.stringify(await databasesOf(kubectl, mysqls), undefined, 2);
  const pods = await kubectl.list<Pod>('pod', '-l', label).catch(() => []);
  await Promise.all(
    pods.map(async (pod) => {
      files[`logs/${pod.metadata?.name}.txt`] = await logsOf(kubectl, pod);
    }),
  );
  Object.assign(files, await filesOfSources(kubectl, name, LOG_TAIL_LINES));
  return redactSecrets(await secretsOf(kubectl), files);
}

function notRead(error: unknown): string {
  if (error instanceof CommandError) return `${NOT_READ}${error.message}\n`;
  throw error;
}

/**
 * Returns the redacted logs of mysqld and the agent. The user's sidecars are left out, because they may print
 * the slow log.
 */
async function logsOf(kubectl: Kubectl, { metadata, spec }: Pod): Promise<string> {
  const logs = (spec?.containers ?? [])
    .filter(({ name }) => name === SERVER_CONTAINER || name === AGENT_CONTAINER)
    .map(({ name }) =>
      kubectl
        .text(['logs', `${metadata?.name}`, '-c', name, `--tail=${LOG_TAIL_LINES}`])
        .then(shareableLog, notRead),
    );
  return (await Promise.all(logs)).join('');
}

/**
 * Returns the values to redact: those of the namespace's Secrets, both encoded and decoded. If the user may
 * not read Secrets, their values are assumed to be absent from the rest of the report too.
 */
async function secretsOf(kubectl: Kubectl): Promise<readonly string[]> {
  const secrets = await kubectl.list<Secret>('secret').catch((error: unknown) => {
    if (error instanceof Forbidden) return [];
    throw new CommandError(
      `no report was written, because the Secrets to redact could not be read: ${messageOf(error)}`,
    );
  });
  return secrets
    .flatMap(({ data = {} }) => Object.entries(data))
    .filter(([key]) => !PUBLIC_KEY_NAME.test(key))
    .flatMap(([, value]) => [value, Buffer.from(value, 'base64').toString().trim()])
    .filter((value) => value.length >= MIN_SECRET_LENGTH)
    .sort((a, b) => b.length - a.length);
}

export const redactSecrets = (secrets: readonly string[], files: Files): Files =>
  Object.fromEntries(
    Object.entries(files).map(([name, text]) => [
      name,
      secrets.reduce((rest, secret) => rest.replaceAll(secret, '[secret]'), text),
    ]),
  );

export async function archive(files: Files, path: string): Promise<void> {
  const tar = pack();
  for (const [name, text] of Object.entries(files)) tar.entry({ name, mode: 0o600 }, text);
  tar.finalize();
  await pipeline(tar, createGzip(), createWriteStream(path, { mode: 0o600, flags: 'wx' }));
}
