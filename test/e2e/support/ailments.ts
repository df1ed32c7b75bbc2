/**
 * Makes members of a real cluster ill, through the command in CLUSTER_AIL. Each fault ends by itself, and its
 * promise resolves then. The command must take these arguments:
 *
 * - `disk add CLASS NODE GB` offers a block device on the node as a volume of that class.
 * - `disk remove CLASS NODE` removes that device.
 * - `disk hang CLASS NODE SECONDS` lets the device complete no write.
 * - `disk slow CLASS NODE SECONDS write_iops N` lets it complete N writes a second for each container, and
 *   `read_iops` does the same for reads. SIGTERM ends the limit early.
 * - `lose NAMESPACE/POD SECONDS PERCENT ADDRESS` drops that share of the packets from the address.
 */
import { Misused } from '../../../src/tools/script-cli-runner.ts';
import type { E2eTest } from './e2e.ts';
import { kubectl, pollCluster } from './kubectl.ts';
import { memberNodes } from './nodes.ts';
import { ail } from './tools.ts';

const CLASS = 'ailing';
const GIGABYTES = 10;
const CRAWLING_IOPS = 10;

export const hang = (node: string, seconds: number): Promise<string> =>
  ail.run('disk', 'hang', CLASS, node, `${seconds}`);

export const crawl = (node: string, seconds: number, iops: number = CRAWLING_IOPS): Promise<string> =>
  ail.run('disk', 'slow', CLASS, node, `${Math.ceil(seconds)}`, 'write_iops', `${iops}`);

/** Limits the reads of the node's volume until the result is disposed of, or for an hour. */
export const slowReads = (node: string, iops: number): AsyncDisposable =>
  ail.start('disk', 'slow', CLASS, node, '3600', 'read_iops', `${iops}`);

/** Drops all packets that `from` sends to `pod`. */
export async function cutLink(at: E2eTest, pod: string, from: string, seconds: number): Promise<string> {
  const { status } = await at.get('pod', from);
  return ail.run('lose', `${at.namespace}/${pod}`, `${seconds}`, '100', status.podIP);
}

export interface AilingVolumes extends AsyncDisposable {
  /** The spec.storage that puts the members on these volumes. */
  readonly storage: object;
  /** The spec.backup.storage that keeps the Jobs off them. */
  readonly scratch: object;
}

/** Adds a volume that can hang to each node for members. Their claims must be deleted before the disposal. */
export async function ailingVolumes(): Promise<AilingVolumes> {
  if (ail.missing) throw new Misused('volumes that can hang need CLUSTER_AIL (--help explains it)');
  const isDefault = '.metadata.annotations.storageclass\\.kubernetes\\.io/is-default-class=="true"';
  const usual = await kubectl(
    'get',
    'storageclass',
    '-o',
    `jsonpath={.items[?(@${isDefault})].metadata.name}`,
  );
  const nodes = await memberNodes();
  for (const node of nodes) await ail.run('disk', 'add', CLASS, node, `${GIGABYTES}`);
  return {
    storage: { size: `${GIGABYTES}Gi`, storageClassName: CLASS },
    scratch: { storageClassName: usual },
    async [Symbol.asyncDispose]() {
      await pollCluster('no claim has one of the volumes', 300, async () => {
        const classes = await kubectl('get', 'pvc', '-A', '-o', 'jsonpath={.items[*].spec.storageClassName}');
        return !classes.split(' ').includes(CLASS);
      });
      for (const node of nodes) await ail.run('disk', 'remove', CLASS, node);
    },
  };
}
