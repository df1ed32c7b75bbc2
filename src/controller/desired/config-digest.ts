import type { MysqlSpec } from '../../api/mysql.ts';
import { digest } from './digest.ts';

/** Stands for the annotation that pods without a spec.config lack. */
export const NO_CONFIG = 'none';

export const configDigest = ({ config = {} }: MysqlSpec): string =>
  Object.keys(config).length > 0 ? digest(config) : NO_CONFIG;

/** For the member agent: which spec.config this is, and for which pods. A larger buffer pool must wait for the memory that comes with it. */
export const configStamp = (spec: MysqlSpec): string =>
  `${configDigest(spec)} ${digest({ image: spec.image, memory: spec.resources?.limits?.memory })}`;
