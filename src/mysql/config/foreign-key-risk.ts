/** Describes the risk of a Mysql's innodb_native_foreign_keys setting, for its status and for the plugin. */
import type { MysqlStatus } from '../../api/mysql.ts';
import {
  configuredNativeKeys,
  keysEntry,
  wantsCascadeTriggers,
  wantsSqlLayerKeys,
} from './configured-foreign-keys.ts';
import type { Config } from './validate-and-render-options.ts';

export interface Risk {
  /** A sentence without its full stop, which begins in lower case. */
  readonly problem: string;
  readonly remedy: string;
}

const MANUAL = 'docs/user/configuration.md#foreign-keys';

/** Returns undefined if there is no risk, or if spec.config has chosen to run it. */
export function foreignKeyRisk(keys: MysqlStatus['foreignKeys'], config: Config): Risk | undefined {
  if (keys?.handledBy === 'Mixed')
    return {
      problem:
        'the members differ in innodb_native_foreign_keys, so a failover can change what REPLACE deletes',
      remedy: `Set ${keysEntry(!wantsSqlLayerKeys(config))} in spec.config, and remove any value that SET PERSIST_ONLY has stored; see ${MANUAL}`,
    };
  if (keys?.handledBy === 'InnoDB' && wantsCascadeTriggers(config) && configuredNativeKeys(config) !== false)
    return {
      problem: 'enable_cascade_triggers has no effect, because InnoDB handles the foreign keys',
      remedy: `Remove it, or set ${keysEntry(false)} in spec.config; see ${MANUAL}`,
    };
  if (keys?.handledBy !== 'SQL' || !keys.childTables?.length || wantsSqlLayerKeys(config)) return undefined;
  return {
    problem: `the SQL layer handles foreign keys, such as those of ${keys.childTables.join(', ')}, so a REPLACE or UPDATE of a parent row can leave secondaries and restores with other rows, or stop them`,
    remedy: `Set ${keysEntry(true)} in spec.config, after which REPLACE of a parent deletes its children or fails, and sources get no events for cascades. Or set it to "OFF" to accept the risk; see ${MANUAL}`,
  };
}
