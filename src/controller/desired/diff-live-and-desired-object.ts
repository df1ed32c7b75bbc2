/** Computes the write that brings one owned object to its desired state. */

import { withGeneration } from '../../api/applied-generation.ts';
import type { Mysql } from '../../api/mysql.ts';
import type { Identity, Kind, Kinds, Live, Named } from '../../kubernetes/client-interface.ts';
import { identityOf } from '../../kubernetes/client-interface.ts';
import { isSubsetOf, withDigest } from './detect-object-drift.ts';

export interface ObjectChange<K extends Kind = Kind> {
  readonly do: 'create' | 'apply';
  readonly kind: K;
  readonly object: Named<Kinds[K]>;
  readonly live: Identity | undefined;
  /**
   * The cluster works without this object, so it is not a failure if a quota or a policy rejects the write.
   */
  readonly optional?: true;
}

/** Returns the apply that makes the live object match `wanted`, or undefined if it already matches. */
export function objectChangeFor<K extends Kind>(
  mysql: Mysql,
  kind: K,
  wanted: Named<Kinds[K]>,
  live: Live<Kinds[K]> | undefined,
): ObjectChange<K> | undefined {
  const object = withDigest(wanted);
  if (live && isSubsetOf(object, live)) return undefined;
  return { do: 'apply', kind, object: withGeneration(object, mysql), live: live && identityOf(kind, live) };
}
