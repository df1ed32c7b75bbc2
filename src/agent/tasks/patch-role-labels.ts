/**
 * Updates the pods' role labels so that the Services route to this member as the primary. The protocol keeps
 * a deposed primary from doing the same (docs/adr/0027).
 */
import { ANNOTATION, LABEL, MAX_MEMBERS, podName } from '../../api/object-names-labels-and-ports.ts';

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
  /** The pod names of the other ONLINE members. */
  readonly others: readonly string[];
}

/** The Kubernetes API requests that moving the labels needs. A failed request rejects with ApiError. */
export interface RoutingApi {
  isPaused(): Promise<boolean>;
  getPod(name: string): Promise<PodLabels>;
  patchPod(name: string, patch: LabelPatch, isDryRun: boolean): Promise<void>;
}

export class ApiError extends Error {
  override readonly name = 'ApiError';
  /** The HTTP status, or undefined if there was no response. */
  readonly status: number | undefined;
  constructor(message: string, status: number | undefined) {
    super(message);
    this.status = status;
  }
}

export interface Claimant {
  readonly cluster: string;
  readonly pod: string;
  /** The id of the group in which this member was a secondary before its election. */
  readonly group: string;
  /** Returns a unique annotation value for each attempt to move the labels. */
  readonly stamp: () => string;
  /** Returns a group view that the majority has confirmed, or undefined if none is available. */
  readonly provenView: () => Promise<ProvenView | undefined>;
}

/**
 * The result of an attempt to move the labels. `declined` leaves them to the reconciler, and `retry` means
 * that a later attempt may succeed.
 */
export type ClaimResult = 'moved' | 'declined' | 'retry';

const TRIES = 3;

export async function claimRoleLabels(api: RoutingApi, claimant: Claimant): Promise<ClaimResult> {
  for (let tried = 0; tried < TRIES; tried += 1) {
    const isPaused = await api.isPaused();
    const pods = await readPods(api, claimant);
    if (isPaused) return 'declined';
    // Confirm the role after reading the pods, because a frozen or partitioned member still reports itself as
    // the primary for some seconds.
    const view = await claimant.provenView();
    if (!view?.isPrimary) return 'retry';
    // The group has been bootstrapped since this member was a secondary. Only the reconciler can decide
    // whether it is the right group.
    if (view.group !== claimant.group) return 'declined';
    if (await patchAll(api, patchesFor(claimant, pods, view))) return 'moved';
  }
  return 'retry';
}

/** Tests the API permissions that moving the labels needs, with a dry run that changes nothing. */
export async function checkAccess(api: RoutingApi, pod: string, stamp: string): Promise<void> {
  await api.isPaused();
  await api.patchPod(pod, { annotations: { [ANNOTATION.routedBy]: stamp } }, true);
}

const hasStatus = (error: unknown, ...statuses: readonly number[]): boolean =>
  error instanceof ApiError && statuses.includes(error.status ?? 0);

/**
 * Reads the members' pods. This member's own comes first so that it is patched first, because kube-proxy may
 * apply further changes only a second later.
 */
async function readPods(api: RoutingApi, { cluster, pod }: Claimant): Promise<PodLabels[]> {
  const pods = [await api.getPod(pod)];
  for (let ordinal = 0; ordinal < MAX_MEMBERS; ordinal += 1) {
    const name = podName(cluster, ordinal);
    if (name === pod) continue;
    const other = await api.getPod(name).catch((error: unknown) => {
      // A 403 also means that there is no such member, because the RBAC Role lists only the members' pods.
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
  // The annotation changes the resourceVersion even where the labels stay the same, so any in-flight patches
  // of an earlier primary fail.
  const annotations = { [ANNOTATION.routedBy]: claimant.stamp() };
  // Only the reconciler decides whether a pod without a role label may serve clients.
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

/**
 * Patches the pods, and continues if one patch is refused. Returns false if a pod has changed or disappeared
 * since it was read.
 */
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
