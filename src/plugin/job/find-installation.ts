/**
 * Finds the operator's image and its settings for pods, which the plugin's Jobs need. The Mysql's own
 * objects are tried first, because few users may read the operator's namespace.
 */
import type { CronJob } from 'kubernetes-types/batch/v1.d.ts';
import type { EnvVar, Pod, PodSpec } from 'kubernetes-types/core/v1.d.ts';
import { agentImageOn } from '../../api/agent-image-annotations.ts';
import { backupName } from '../../api/object-names-labels-and-ports.ts';
import type { PodDefaults } from '../../controller/desired/operator-settings-types.ts';
import { MYSQL_IDS } from '../../controller/desired/pod-security.ts';
import { CommandError, type Kubectl, Missing } from '../client/kubectl.ts';
import { OPERATOR_NAMESPACE, readWorkloads } from '../client/operator-mode.ts';
import type { Source } from '../client/read-source.ts';

export interface Installation {
  readonly image: string;
  readonly defaults?: PodDefaults;
  /** The variables for the proxy to the bucket. A Mysql that exists has them in its ConfigMap too. */
  readonly proxy?: readonly EnvVar[];
}

/** `image` is the value of --image, which takes precedence. Throws CommandError if no image is known. */
export async function findInstallation(
  source: Source,
  members: readonly Pod[],
  image: string | undefined,
): Promise<Installation> {
  const [member] = members;
  const found =
    (await fromCronJob(source)) ??
    fromPod(member?.spec, (member && agentImageOn(member)) ?? image) ??
    (await fromOperator(source.kubectl));
  if (image) return { ...found, image };
  if (found) return found;
  throw new CommandError(
    `the Job runs in the operator's image, whose name could not be read in the namespace ${OPERATOR_NAMESPACE}. Ask your administrator for it, and pass it with --image`,
  );
}

async function fromCronJob({ kubectl, mysql, manifest }: Source): Promise<Installation | undefined> {
  if (manifest || !mysql.spec.backup) return undefined;
  try {
    const { spec } = await kubectl.json<CronJob>('get', 'cronjob', backupName(mysql.metadata.name));
    const pod = spec?.jobTemplate.spec?.template.spec;
    return fromPod(pod, pod?.containers.find(({ name }) => name === 'upload')?.image);
  } catch (error) {
    if (error instanceof Missing) return undefined;
    throw error;
  }
}

function fromPod(pod: PodSpec | undefined, image: string | undefined): Installation | undefined {
  if (!pod || !image) return undefined;
  return {
    image,
    defaults: {
      platformIds: pod.securityContext?.runAsUser !== MYSQL_IDS.runAsUser,
      imagePullSecrets: pod.imagePullSecrets?.flatMap(({ name }) => name ?? []),
    },
  };
}

async function fromOperator(kubectl: Kubectl): Promise<Installation | undefined> {
  const reconciler = (await readWorkloads(kubectl))
    .filter(({ name }) => name === 'mysql-operator')
    .flatMap(({ found }) =>
      found instanceof CommandError ? [] : (found.spec?.template?.spec?.containers ?? []),
    )
    .find(({ name }) => name === 'function');
  if (!reconciler?.image) return undefined;
  const setting = (variable: string): string =>
    reconciler.env?.find(({ name }) => name === variable)?.value ?? '';
  return {
    image: setting('OPERATOR_IMAGE') || reconciler.image,
    defaults: {
      platformIds: setting('PLATFORM_IDS') === 'true',
      imagePullSecrets: setting('POD_IMAGE_PULL_SECRETS').match(/[^\s,]+/g) ?? [],
    },
    proxy: ['HTTPS_PROXY', 'HTTP_PROXY', 'NO_PROXY']
      .map((name) => ({ name, value: setting(`JOB_${name}`) }))
      .filter(({ value }) => value),
  };
}
