/**
 * Defines the reconciler's writes to the API server. `Writes` has the parameters of each kind of write, and
 * `WRITES` its implementation.
 */
import type {
  Cluster,
  EventToRecord,
  Identity,
  ImagePatch,
  Kind,
  Kinds,
  MetadataPatch,
  Named,
  SpecPatch,
} from '../../kubernetes/client-interface.ts';
import type { Safeguards } from './action-precondition-flags.ts';

interface Writes {
  readonly apply: {
    readonly kind: Kind;
    readonly object: Named<Kinds[Kind]>;
    readonly live: Identity | undefined;
    readonly optional?: true;
  };
  readonly create: { readonly kind: Kind; readonly object: Named<Kinds[Kind]> };
  readonly delete: { readonly target: Identity; readonly gracePeriodSeconds?: number };
  /** Sets labels. A null value removes the label. */
  readonly relabel: { readonly target: Identity; readonly labels: NonNullable<MetadataPatch['labels']> };
  /**
   * Sets annotations. A null value removes the annotation. `announcement` is a Kubernetes Event to post after
   * the write has succeeded.
   */
  readonly annotate: {
    readonly target: Identity;
    readonly annotations: NonNullable<MetadataPatch['annotations']>;
    readonly announcement?: EventToRecord;
  };
  readonly patchMetadata: { readonly target: Identity; readonly marks: MetadataPatch };
  readonly patchSpec: { readonly target: Identity; readonly patch: SpecPatch };
  readonly setImage: { readonly target: Identity; readonly patch: ImagePatch };
  /** A spec patch that takes all members out of service. Unlike `patchSpec`, it counts as disruptive. */
  readonly stop: Writes['patchSpec'];
}
type WriteOf<D extends keyof Writes> = { [K in D]: { readonly do: K } & Writes[K] }[D];
export type Write = WriteOf<keyof Writes>;

interface Definition<W> extends Safeguards {
  /** Executes the write, and returns whether anything changed. Throws Retryable or Permanent. */
  execute(write: W, cluster: Cluster, signal: AbortSignal): Promise<boolean>;
}

async function patchSpec(
  { target, patch }: Writes['patchSpec'],
  cluster: Cluster,
  signal: AbortSignal,
): Promise<boolean> {
  await cluster.patchSpec(target, patch, signal);
  return true;
}

const WRITES: { readonly [D in keyof Writes]: Definition<WriteOf<D>> } = {
  apply: {
    async execute({ kind, object, live }, cluster, signal) {
      const { metadata } = await cluster.apply(kind, object, live, signal);
      // The API server may store an object in a different form than it was sent, and then every reconcile
      // applies it again. Count the apply as a change only if the resourceVersion changed, or the reconciler
      // would requeue forever.
      return metadata.resourceVersion !== live?.resourceVersion;
    },
  },
  create: {
    async execute({ kind, object }, cluster, signal) {
      await cluster.create(kind, object, signal);
      return true;
    },
  },
  delete: {
    disruptive: true,
    dependsOnRevision: true,
    async execute({ target, gracePeriodSeconds }, cluster, signal) {
      await cluster.delete(target, signal, gracePeriodSeconds);
      return true;
    },
  },
  relabel: {
    async execute({ target, labels }, cluster, signal) {
      await cluster.patchMetadata(target, { labels }, signal);
      return true;
    },
  },
  annotate: {
    async execute({ target, annotations, announcement }, cluster, signal) {
      await cluster.patchMetadata(target, { annotations }, signal);
      if (announcement) await cluster.announce(announcement, signal);
      return true;
    },
  },
  patchMetadata: {
    async execute({ target, marks }, cluster, signal) {
      await cluster.patchMetadata(target, marks, signal);
      return true;
    },
  },
  patchSpec: { execute: patchSpec },
  setImage: {
    disruptive: true,
    dependsOnRevision: true,
    async execute({ target, patch }, cluster, signal) {
      await cluster.setImage(target, patch, signal);
      return true;
    },
  },
  stop: { disruptive: true, execute: patchSpec },
};

export const definitionOfWrite = <D extends keyof Writes>(write: WriteOf<D>): Definition<WriteOf<D>> =>
  WRITES[write.do];

/** Returns `Kind/name` of the object that is written. */
export const objectOf = (write: Write): string =>
  'object' in write
    ? `${write.kind}/${write.object.metadata.name}`
    : `${write.target.kind}/${write.target.name}`;
