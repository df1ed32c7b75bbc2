/** Computes the digests by which the reconciler and the agents identify a version of spec.config. */

import type { MysqlSpec } from '../../api/mysql.ts';
import { digest } from './detect-object-drift.ts';

/** The digest of an empty spec.config. Pods with an empty spec.config have no config annotation. */
export const NO_CONFIG = 'none';

export const configDigest = ({ config = {} }: MysqlSpec): string =>
  Object.keys(config).length > 0 ? digest(config) : NO_CONFIG;

/**
 * Returns two digests that the member agent reads from my.cnf: one of spec.config, and one of the image and
 * memory limit for which that configuration is meant. The second keeps the agent from applying a larger
 * buffer pool before the pod has the memory for it.
 */
export const configStamp = (spec: MysqlSpec): string =>
  `${configDigest(spec)} ${digest({ image: spec.image, memory: spec.resources?.limits?.memory })}`;
