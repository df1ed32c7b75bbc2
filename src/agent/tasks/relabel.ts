/** Points the role labels at this member, in a way that a deposed primary cannot (docs/adr/0027). */
import { ANNOTATION, LABEL, MOST_MEMBERS, podName } from '../../api/names.ts';

export interface PodLabels {
  readonly name: string;
  readonly resourceVersion: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** A merge patch of a pod's metadata. */
export interface LabelPatch {
  readonly resourceVersion?: string;
  readonly annotations: Readonly<Record<string, string>>;
  readonly labels?: Readonly<Record<string, string | null>>;
}

export interface ProvenView {
  readonly group: string;
  readonly isPrimary: boolean;
  /** The pods of the other ONLINE members. */
  readonly others: readonly string[];
}

/** Each request rejects with ApiError. */
export interface RoutingApi {
  isPaused(): Promise<boolean>;
  getPod(name: string): Promise<PodLabels>;
  patchPod(name: string, patch: LabelPatch, isDryRun: boolean): Promise<void>;
}

export class ApiError extends Error {
  override readonly name = 'ApiError';
  /** Undefined: there was no answer. */
  readonly status: number | undefined;
  constructor(message: string, status: number | undefined) {
    super(message);
    this.status = status;
  }
}

export interface Claimant {
  readonly cluster: string;
  readonly pod: string;
  /** The group in which it was a secondary. */
  readonly group: string;
  /** Another for each claim. */
  readonly stamp: () => string;
  /** A view that has passed through the majority. Undefined: there is none now. */
  readonly provenView: () => Promise<ProvenView | undefined>;
}

/** `declined`: the labels are for the reconciler to set. `retry`: a later try may succeed. */
export type ClaimResult = 'moved' | 'declined' | 'retry';

const TRIES = 3;

export async function claimLabels(api: RoutingApi, claimant: Claimant): Promise<ClaimResult> {
  for (let tried = 0; tried < TRIES; tried += 1) {
    const [isPaused, pods] = [await api.isPaused(), await readPods(api, claimant)];
    if (isPaused) return 'declined';
    // after the pods: a primary that was frozen or cut off believes for seconds that it still is one
    const view = await claimant.provenView();
    if (!view?.isPrimary) return 'retry';
    // somebody has bootstrapped this group: only the reconciler can tell whether it is the right one
    if (view.group !== claimant.group) return 'declined';
    if (await patchAll(api, patchesFor(claimant, pods, view))) return 'moved';
  }
  return 'retry';
}

/** Tries the same access, and changes nothing. */
export async function checkAccess(api: RoutingApi, pod: string, stamp: string): Promise<void> {
  await api.isPaused();
  await api.patchPod(pod, { annotations: { [ANNOTATION.routedBy]: stamp } }, true);
}

const hasStatus = (error: unknown, ...statuses: readonly number[]): boolean =>
  error instanceof ApiError && statuses.includes(error.status ?? 0);

/** Its own comes first: kube-proxy may take up the next change only a second later. */
async function readPods(api: RoutingApi, { cluster, pod }: Claimant): Promise<PodLabels[]> {
  const pods = [await api.getPod(pod)];
  for (let ordinal = 0; ordinal < MOST_MEMBERS; ordinal += 1) {
    const name = podName(cluster, ordinal);
    if (name === pod) continue;
    const other = await api.getPod(name).catch((error: unknown) => {
      // the Role names only the members
      if (!hasStatus(error, 403, 404)) throw error;
    });
    if (other?.labels[LABEL.cluster] === cluster) pods.push(other);
  }
  return pods;
}

function patchesFor(
  claimant: Claimant,
  pods: readonly PodLabels[],
  view: ProvenView,
): Map<string, LabelPatch> {
  // This changes the resourceVersion also where the labels stay, and so fences an earlier primary's patches that are still on their way
  const annotations = { [ANNOTATION.routedBy]: claimant.stamp() };
  // whether a pod without a role may serve is for the reconciler to say
  const secondaries = pods.filter(({ name, labels }) => view.others.includes(name) && labels[LABEL.role]);
  const serving = secondaries.filter(({ labels }) => labels[LABEL.reads] || labels[LABEL.role] === 'primary');
  // A lagging secondary stays out of the read Service only while another secondary serves.
  const readers = serving.length > 0 ? serving : secondaries;
  return new Map(
    pods.map((pod) => {
      const { name, resourceVersion } = pod;
      const role = name === claimant.pod ? 'primary' : secondaries.includes(pod) ? 'secondary' : null;
      const reads = readers.includes(pod) || (role === 'primary' && readers.length === 0) ? 'true' : null;
      return [name, { resourceVersion, annotations, labels: { [LABEL.role]: role, [LABEL.reads]: reads } }];
    }),
  );
}

/** False: a pod has changed since it was read. One that is refused does not hold up the others. */
async function patchAll(api: RoutingApi, patches: ReadonlyMap<string, LabelPatch>): Promise<boolean> {
  const errors: unknown[] = [];
  for (const [name, patch] of patches)
    await api.patchPod(name, patch, false).catch((error: unknown) => {
      if (hasStatus(error, 0)) throw error;
      errors.push(error);
    });
  if (errors.length > 0 && !hasStatus(errors[0], 404, 409)) throw errors[0];
  return errors.length === 0;
}
