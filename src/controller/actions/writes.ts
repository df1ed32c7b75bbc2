/** Writes to the API server. Each kind of write is spelled here and nowhere else: its data in `Writes`, its meaning in `WRITES`. */
import type {
  Announcement,
  Cluster,
  Identity,
  ImagePatch,
  Kind,
  Kinds,
  Marks,
  Named,
  SpecPatch,
} from '../../kubernetes/cluster.ts';
import type { Safeguards } from './safeguards.ts';

interface Writes {
  readonly apply: {
    readonly kind: Kind;
    readonly object: Named<Kinds[Kind]>;
    readonly live: Identity | undefined;
    readonly optional?: true;
  };
  readonly create: { readonly kind: Kind; readonly object: Named<Kinds[Kind]> };
  readonly delete: { readonly target: Identity };
  /** Null: the label is to be absent. */
  readonly relabel: { readonly target: Identity; readonly labels: NonNullable<Marks['labels']> };
  /** Null: the annotation is to be absent. `announcement` is posted once that is written. */
  readonly annotate: {
    readonly target: Identity;
    readonly annotations: NonNullable<Marks['annotations']>;
    readonly announcement?: Announcement;
  };
  readonly patchMetadata: { readonly target: Identity; readonly marks: Marks };
  readonly patchSpec: { readonly target: Identity; readonly patch: SpecPatch };
  readonly setImage: { readonly target: Identity; readonly patch: ImagePatch };
  /** A patch that takes all members out of service. */
  readonly stop: Writes['patchSpec'];
}
type WriteOf<D extends keyof Writes> = { [K in D]: { readonly do: K } & Writes[K] }[D];
export type Write = WriteOf<keyof Writes>;

interface Definition<W> extends Safeguards {
  /** Returns whether anything changed. Throws Retryable or Permanent. */
  carryOut(write: W, cluster: Cluster, signal: AbortSignal): Promise<boolean>;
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
    async carryOut({ kind, object, live }, cluster, signal) {
      const { metadata } = await cluster.apply(kind, object, live, signal);
      // The API server may store an object in another form than it was sent, and then it is applied again in every reconcile. It counts as a change
      // only if the resourceVersion moved: otherwise the function would requeue for ever.
      return metadata.resourceVersion !== live?.resourceVersion;
    },
  },
  create: {
    async carryOut({ kind, object }, cluster, signal) {
      await cluster.create(kind, object, signal);
      return true;
    },
  },
  delete: {
    disruptive: true,
    byRevision: true,
    async carryOut({ target }, cluster, signal) {
      await cluster.delete(target, signal);
      return true;
    },
  },
  relabel: {
    async carryOut({ target, labels }, cluster, signal) {
      await cluster.patchMetadata(target, { labels }, signal);
      return true;
    },
  },
  annotate: {
    async carryOut({ target, annotations, announcement }, cluster, signal) {
      await cluster.patchMetadata(target, { annotations }, signal);
      if (announcement) await cluster.announce(announcement, signal);
      return true;
    },
  },
  patchMetadata: {
    async carryOut({ target, marks }, cluster, signal) {
      await cluster.patchMetadata(target, marks, signal);
      return true;
    },
  },
  patchSpec: { carryOut: patchSpec },
  setImage: {
    disruptive: true,
    byRevision: true,
    async carryOut({ target, patch }, cluster, signal) {
      await cluster.setImage(target, patch, signal);
      return true;
    },
  },
  stop: { disruptive: true, carryOut: patchSpec },
};

export const definitionOfWrite = <D extends keyof Writes>(write: WriteOf<D>): Definition<WriteOf<D>> =>
  WRITES[write.do];

/** `Kind/name` of the object that is written. */
export const objectOf = (write: Write): string =>
  'object' in write
    ? `${write.kind}/${write.object.metadata.name}`
    : `${write.target.kind}/${write.target.name}`;
