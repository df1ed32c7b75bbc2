/** Defines the safeguards that an action can require. */

/** Flags on a kind of action that select the checks which the apply stage makes before executing it. */
export interface Safeguards {
  /**
   * The action takes a member out of service or affects the whole group, so it is refused if the observation
   * behind it is stale.
   */
  readonly disruptive?: true;
  /**
   * The action may depend on which pods are outdated. It is skipped if this reconcile has already changed the
   * StatefulSet, and the next reconcile decides again.
   */
  readonly dependsOnRevision?: true;
}
