/**
 * Finds out whether the operator is installed with or without Knative, and whether its workloads are ready.
 * Only the operator's own objects tell the mode, because a cluster may have Knative for other purposes.
 */
import type { PodTemplateSpec } from 'kubernetes-types/core/v1.d.ts';
import { CommandError, type Kubectl, lacksKind } from './kubectl.ts';

export const OPERATOR_NAMESPACE = 'mysql-operator';

export type Mode = 'with Knative' | 'without Knative';

/** The fields of a Deployment or a Knative object that tell what it runs and whether it is ready. */
interface WorkloadObject {
  readonly spec?: { readonly template?: PodTemplateSpec };
  readonly status?: {
    readonly readyReplicas?: number;
    readonly conditions?: readonly {
      readonly type: string;
      readonly status: string;
      readonly message?: string;
    }[];
  };
}

interface Workload {
  readonly mode: Mode;
  readonly kind: 'apiserversource' | 'ksvc' | 'deployment';
  readonly name: string;
  /** The title of its line in `kubectl mysql check`. A workload without one only helps to tell the mode. */
  readonly title?: string;
}

export interface SeenWorkload extends Workload {
  readonly found: WorkloadObject | CommandError;
}

const WORKLOADS: readonly Workload[] = [
  { mode: 'with Knative', kind: 'apiserversource', name: 'mysql-operator', title: 'the event source' },
  { mode: 'with Knative', kind: 'ksvc', name: 'mysql-operator', title: 'the reconciler' },
  { mode: 'with Knative', kind: 'ksvc', name: 'mysql-operator-archive' },
  { mode: 'without Knative', kind: 'deployment', name: 'mysql-operator-watcher', title: 'the watcher' },
  { mode: 'without Knative', kind: 'deployment', name: 'mysql-operator', title: 'the reconciler' },
  { mode: 'without Knative', kind: 'deployment', name: 'mysql-operator-archive', title: 'the archiver' },
];

/** Reads the workloads of both modes. Errors are returned, since a user needs rights for only one. */
export const readWorkloads = (kubectl: Kubectl): Promise<readonly SeenWorkload[]> =>
  Promise.all(
    WORKLOADS.map(async (workload) => {
      const found = await kubectl
        .json<WorkloadObject>('get', workload.kind, workload.name, `--namespace=${OPERATOR_NAMESPACE}`)
        .catch((error: unknown) => {
          if (error instanceof CommandError) return error;
          throw error;
        });
      return { ...workload, found };
    }),
  );

const exists = ({ found }: SeenWorkload): boolean => !(found instanceof CommandError);

/** Returns the mode, or undefined if workloads of both modes or of neither were found. */
export function modeOf(workloads: readonly SeenWorkload[]): Mode | undefined {
  const [mode, other] = new Set(workloads.filter(exists).map((workload) => workload.mode));
  return other ? undefined : mode;
}

/** Explains why `modeOf` has returned no mode, and what to do. */
export function whyNoMode(workloads: readonly SeenWorkload[]): string {
  const present = workloads.filter(exists).map(({ kind, name }) => `${kind}/${name}`);
  if (present.length > 0)
    return `a switch to or from Knative is half finished, because objects of both modes exist: ${present.join(', ')}. See "Switch modes" in docs/user/install.md`;
  const errors = workloads.flatMap(({ found }) =>
    found instanceof CommandError && !lacksKind(found) ? found.message : [],
  );
  return (
    [...new Set(errors)].join('; ') ||
    `the operator is not installed in the namespace ${OPERATOR_NAMESPACE}. See docs/user/install.md`
  );
}

/** Returns `ready`, or throws CommandError with the reason why the workload is not. */
export function readinessOf({ kind, name, found }: SeenWorkload, kubectl: Kubectl): string {
  if (found instanceof CommandError) throw found;
  if (kind === 'deployment') {
    // Count the pods, because a Deployment that is scaled to zero has the condition Available too.
    if (found.status?.readyReplicas) return 'ready';
    const commands = ['kubectl get deployment,pod', `kubectl logs deployment/${name}`];
    throw new CommandError(
      `no pod is ready. To see why: ${commands.map((one) => kubectl.typed(one, OPERATOR_NAMESPACE)).join('; ')}`,
    );
  }
  const ready = found.status?.conditions?.find(({ type }) => type === 'Ready');
  if (ready?.status !== 'True') throw new CommandError(ready?.message ?? 'not ready');
  return 'ready';
}
