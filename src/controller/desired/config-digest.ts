/** Computes the digests by which the reconciler and the agents identify a version of spec.config. */

import type { MysqlSpec } from '../../api/mysql.ts';
import { digest } from './digest.ts';

/** The digest of an empty spec.config. Pods with an empty spec.config have no config annotation. */
export const NO_CONFIG = 'none';

export const configDigest = ({ config = {} }: MysqlSpec): string =>
  Object.keys(config).length > 0 ? digest(config) : NO_CONFIG;

/**
 * Returns the stamp that the member agent reads from my.cnf: a digest of spec.config, and a digest of the
 * image and memory limit for which it is meant. The second keeps a larger buffer pool from being applied
 * before the pod has the memory for it.
 */
export const configStamp = (spec: MysqlSpec): string =>
  `${configDigest(spec)} ${digest({ image: spec.image, memory: spec.resources?.limits?.memory })}`;
