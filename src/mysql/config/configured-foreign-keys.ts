/** Reads what spec.config says about the kind of foreign keys, in any spelling. */

import { NATIVE_KEYS } from './foreign-keys-marker.ts';
import { booleanOptionIn, type Config } from './validate-and-render-options.ts';

/** Returns the value of innodb_native_foreign_keys in spec.config, or undefined if it has none. */
export const configuredNativeKeys = (config: Config): boolean | undefined =>
  booleanOptionIn(config, NATIVE_KEYS);

/**
 * True if spec.config turns on enable_cascade_triggers, which has no effect with InnoDB's own keys. The
 * lookup takes `enable_` for a modifier, so the name goes without it.
 */
export const wantsCascadeTriggers = (config: Config): boolean =>
  booleanOptionIn(config, 'cascade_triggers') === true;

/** True if spec.config asks for the SQL layer's foreign keys, by name or by a feature that needs them. */
export const wantsSqlLayerKeys = (config: Config): boolean =>
  !(configuredNativeKeys(config) ?? !wantsCascadeTriggers(config));

/** Returns the entry of spec.config that chooses a kind of keys. With `loose-`, older versions ignore it. */
export const keysEntry = (isNative: boolean): string => `loose-${NATIVE_KEYS}: "${isNative ? 'ON' : 'OFF'}"`;
