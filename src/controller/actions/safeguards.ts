/** What must hold before an action is carried out. */
export interface Safeguards {
  /** It takes a member out of service or decides for the group, so it must rest on a fresh observation. */
  readonly disruptive?: true;
  /** It was decided by which pods are outdated. When this reconcile has changed the StatefulSet, it is skipped, and the next reconcile decides anew. */
  readonly byRevision?: true;
}
