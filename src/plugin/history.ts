/**
 * Implements `kubectl mysql history`. A short-lived Job reads the binary log, so that neither the bucket's
 * credentials nor any row reach the user's machine.
 */

import type { CronJob } from 'kubernetes-types/batch/v1.d.ts';
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import type { History } from '../api/history.ts';
import type { Live } from '../api/kubernetes-object.ts';
import type { Mysql } from '../api/mysql.ts';
import { backupName } from '../api/object-names-labels-and-ports.ts';
import { archiverStatusOn } from '../backup/status/archiver-status.ts';
import { CommandError } from './client/kubectl.ts';
import { printable } from './client/printable.ts';
import { readSource, type Source } from './client/read-source.ts';
import { historyJob } from './history/build-job.ts';
import { closeFinalGap } from './history/close-final-gap.ts';
import { formatListing } from './history/format-listing.ts';
import { gtidSetOf, listGtidSets } from './history/list-gtid-sets.ts';
import { parseQuery } from './history/parse-query.ts';
import { runJob } from './history/run-job.ts';
import { suggestUndo } from './history/suggest-undo.ts';
import { type Invocation, printResult, refuseExtraArguments, required } from './invocation.ts';
import { findInstallation } from './job/find-installation.ts';
import { listMembers } from './job/members.ts';

export async function history({
  kubectl,
  args: [name, ...more],
  rest,
  filters,
  manifest,
  image,
  json,
  at,
}: Invocation): Promise<number> {
  refuseExtraArguments([...more, ...rest]);
  if (at !== undefined) throw new CommandError('history takes no --at: use --since-time and --until-time');
  const query = parseQuery(filters, new Date());
  const source = await readSource(kubectl, required(name, 'the name of the Mysql'), manifest);
  const members = await membersOf(source);
  const installation = await findInstallation(source, members ?? [], image);
  const result = await runJob(source.kubectl, historyJob(source.mysql, members, installation, query));
  if (typeof result === 'number') return result;
  const found = members || manifest ? result : await checkedAgainstStatus(result, source);
  const lines = json
    ? JSON.stringify({ ...found, gtids: gtidSetOf(found.transactions) }, undefined, 2).split('\n')
    : [...formatListing(found), ...listGtidSets(found), ...suggestUndo(found, source)];
  return printResult(lines.map(printable).join('\n'));
}

/** Adds what the operator knows about a stopped Mysql. If that cannot be read, the result stays as it is. */
async function checkedAgainstStatus(found: History, { kubectl, mysql }: Source): Promise<History> {
  const { name } = mysql.metadata;
  try {
    const cronJob = await kubectl.json<Live<CronJob>>('get', 'cronjob', backupName(name));
    const current = await kubectl.json<Mysql>('get', 'mysql', name);
    return closeFinalGap(found, mysql, current, archiverStatusOn(cronJob)?.last ?? '');
  } catch (error) {
    if (error instanceof CommandError) return found;
    throw error;
  }
}

/**
 * Returns the members' pods, or undefined if the Mysql is asleep, hibernated or deleted. Throws CommandError
 * if there is no bucket to read instead.
 */
async function membersOf({ kubectl, mysql, manifest }: Source): Promise<readonly Live<Pod>[] | undefined> {
  if (manifest) return undefined;
  const {
    metadata: { name },
    spec,
    status,
  } = mysql;
  const pods = await listMembers(kubectl, name);
  const isStopped = status?.sleep?.phase === 'Asleep' || (spec.size === 0 && pods.length === 0);
  if (!isStopped) return pods;
  if (spec.backup) return undefined;
  const remedy =
    spec.size === 0
      ? 'Raise its spec.size first'
      : `Wake it first: ${kubectl.typed(`kubectl mysql connect ${name}`)}`;
  throw new CommandError(
    `${name} has no running member and no spec.backup, so its binary log cannot be read. ${remedy}`,
  );
}
