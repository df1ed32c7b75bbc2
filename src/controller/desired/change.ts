/** One write that brings an owned object to what it should be. */

import { withGeneration } from '../../api/generation.ts';
import type { Mysql } from '../../api/mysql.ts';
import type { Identity, Kind, Kinds, Live, Named } from '../../kubernetes/cluster.ts';
import { identityOf } from '../../kubernetes/cluster.ts';
import { isHeldBy, withDigest } from './digest.ts';

export interface Change<K extends Kind = Kind> {
  readonly do: 'create' | 'apply';
  readonly kind: K;
  readonly object: Named<Kinds[K]>;
  readonly live: Identity | undefined;
  /** The cluster works without it, so a quota or a policy that refuses it is no failure. */
  readonly optional?: true;
}

/** Undefined when the live object already is as wanted. */
export function changeTo<K extends Kind>(
  mysql: Mysql,
  kind: K,
  wanted: Named<Kinds[K]>,
  live: Live<Kinds[K]> | undefined,
): Change<K> | undefined {
  const object = withDigest(wanted);
  if (live && isHeldBy(object, live)) return undefined;
  return { do: 'apply', kind, object: withGeneration(object, mysql), live: live && identityOf(kind, live) };
}
