/** Implements `kubectl mysql restore`, which creates a Mysql from another one's backups and waits for it. */
import type { Event } from 'kubernetes-types/core/v1.d.ts';
import { conditionOf, type Mysql, type MysqlSpec } from '../api/mysql.ts';
import { LABEL } from '../api/object-names-labels-and-ports.ts';
import { formatGtidSet, isEmpty, isGtidSet, isSingleGtid, parseGtidSet } from '../mysql/gtid.ts';
import { CommandError } from './client/kubectl.ts';
import { JOB_WAIT_SECONDS, stateMessageOf, waitFor } from './client/poll-until-done.ts';
import { readSource } from './client/read-source.ts';
import { copyPodTemplate } from './copy-pod-template.ts';
import { copyResources } from './copy-resources.ts';
import { type Invocation, printResult, refuseExtraArguments } from './invocation.ts';
import { waitForArchive, waitForTransaction } from './wait-for-archive.ts';

/**
 * The reasons of the Degraded condition with which a restore cannot finish until the user acts. FullOutage is
 * not one, because an unresponsive member may still come up.
 */
const STUCK: ReadonlySet<string> = new Set(['Restoring', 'Invalid', 'NameConflict', 'Refused']);

/**
 * Matches the message of Ready after an attempt that could not reach the recovery target. Only those errors
 * quote the target's value or ask to correct it (backup/restore/recovery-target-errors.ts), and each retry
 * would repeat them.
 */
const UNREACHABLE_TARGET =
  /has not succeeded yet: (.*(?:spec\.restore\.(?:targetTime|beforeGtid) \(|correct spec\.restore\.beforeGtid).*)/s;

/** Returns why the restore cannot finish until the user acts, or undefined if it may still succeed. */
export function whyRestoreIsStuck(status: Mysql['status']): string | undefined {
  const degraded = conditionOf(status, 'Degraded');
  if (degraded?.status === 'True' && STUCK.has(degraded.reason)) return degraded.message;
  return UNREACHABLE_TARGET.exec(conditionOf(status, 'Ready')?.message ?? '')?.[1];
}

type Target = Pick<NonNullable<MysqlSpec['restore']>, 'targetTime' | 'beforeGtid' | 'skipGtids'>;

function targetOf({ at, before }: Invocation): Target {
  if (before === undefined) return at ? { targetTime: at } : {};
  if (at !== undefined) throw new CommandError('--at and --before both set the recovery point: use only one');
  const beforeGtid = before.toLowerCase();
  if (isSingleGtid(beforeGtid)) return { beforeGtid };
  throw new CommandError(
    `--before takes the GTID of one transaction, such as 3e11fa47-71ca-11e1-9e33-c80aa9429562:23, not "${before}". kubectl mysql history lists them`,
  );
}

function skippedBy({ skip }: Invocation): Target {
  if (skip === undefined) return {};
  if (isGtidSet(skip) && !isEmpty(parseGtidSet(skip)))
    return { skipGtids: formatGtidSet(parseGtidSet(skip)) };
  throw new CommandError(
    `--skip takes a GTID set, such as 3e11fa47-71ca-11e1-9e33-c80aa9429562:23:40-42, not "${skip}"`,
  );
}

/** Turns the event scheduler off, replacing the source's setting in any of its spellings. */
const withEventsOff = (config: MysqlSpec['config'] = {}): MysqlSpec['config'] => ({
  ...Object.fromEntries(Object.entries(config).filter(([name]) => !/event[_-]scheduler$/i.test(name))),
  event_scheduler: 'OFF',
});

function manifestOfCopy(source: Mysql, copy: string, target: Target, hasEventsOff: boolean): object {
  const { metadata, spec } = source;
  const { name } = metadata;
  if (!spec.backup)
    throw new CommandError(`${name} has no spec.backup, so the location of its backups is unknown`);
  const { store, encryptionSecret } = spec.backup;
  const { image, components, networkPolicy } = spec;
  const podTemplate = copyPodTemplate(spec.podTemplate, name, copy);
  const config = hasEventsOff ? withEventsOff(spec.config) : spec.config;
  const resources = copyResources(spec.resources);
  const jobPodTemplate = spec.jobPodTemplate && {
    ...spec.jobPodTemplate,
    resources: copyResources(spec.jobPodTemplate.resources),
  };
  // If the original's volumes expand automatically, give the restored Mysql their current size. Drop maxSize,
  // because the storage provider may have rounded the current size up beyond that maximum.
  const grown = spec.storage?.maxSize && source.status?.storage?.size;
  const storage = grown ? { ...spec.storage, size: grown, maxSize: undefined } : spec.storage;
  return {
    apiVersion: 'example.com/v1alpha1',
    kind: 'Mysql',
    metadata: { name: copy, namespace: metadata.namespace },
    spec: {
      size: 1,
      ...{ image, storage, config, components, resources, podTemplate, jobPodTemplate, networkPolicy },
      restore: { name, store, encryptionSecret, ...target },
    },
  };
}

export async function restore(invocation: Invocation): Promise<number> {
  const [name, copy, ...more] = invocation.args;
  refuseExtraArguments([...more, ...invocation.rest]);
  if (!name || !copy)
    throw new CommandError(
      'name the Mysql to restore and the new Mysql, as in kubectl mysql restore shop shop-restored',
    );
  const target = { ...targetOf(invocation), ...skippedBy(invocation) };
  const { kubectl, mysql: source } = await readSource(invocation.kubectl, name, invocation.manifest);
  const manifest = manifestOfCopy(source, copy, target, invocation.hasEventsOff);
  const create = (...options: readonly string[]) =>
    kubectl.text(['create', '-f', '-', ...options], { input: JSON.stringify(manifest) });
  // Do a dry run first, so that a name conflict is reported before the wait for the binary log archive.
  await create('--dry-run=server');
  if (target.beforeGtid) await waitForTransaction(kubectl, source, target.beforeGtid);
  else await waitForArchive(kubectl, source, target.targetTime);
  const uid = await create('-o', 'jsonpath={.metadata.uid}');
  await waitFor({
    read: () => kubectl.json<Mysql>('get', 'mysql', copy),
    seconds: JOB_WAIT_SECONDS,
    isDone: ({ status: live }) => {
      const why = whyRestoreIsStuck(live);
      if (why !== undefined)
        throw new CommandError(
          [
            why,
            `To change its spec, which restarts the restore: ${kubectl.typed(`kubectl edit mysql ${copy}`)}`,
            `To try again, use another name. Or remove ${copy} and its volume claims, which loses all that they hold:`,
            `  ${kubectl.typed(`kubectl delete mysql ${copy}`)}`,
            `  ${kubectl.typed(`kubectl delete pvc -l ${LABEL.cluster}=${copy}`)}`,
          ].join('\n'),
        );
      return conditionOf(live, 'Ready')?.status === 'True' || undefined;
    },
    progress: stateMessageOf,
  });
  const events = await kubectl
    .list<Event>('events', `--field-selector=involvedObject.uid=${uid},reason=Restored`)
    .catch((error: unknown) => {
      if (error instanceof CommandError) return [];
      throw error;
    });
  if (events.length > 0) console.error(events.at(-1)?.message);
  if (invocation.hasEventsOff)
    console.error(`${copy} runs no scheduled events until you remove event_scheduler from its spec.config.`);
  return printResult(`${copy} has the data. Look at them: ${kubectl.typed(`kubectl mysql connect ${copy}`)}`);
}
