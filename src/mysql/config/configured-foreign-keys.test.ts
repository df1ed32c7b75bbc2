import assert from 'node:assert/strict';
import { test } from 'node:test';
import { initCnf } from './my-cnf.ts';

test("init.cnf names innodb_native_foreign_keys exactly if spec.config asks for the SQL layer's keys, in any spelling", () => {
  const cases = [
    [{}, false],
    [{ innodb_native_foreign_keys: 'ON' }, false],
    [{ 'loose-innodb-native-foreign-keys': null }, false],
    [{ 'skip-innodb_native_foreign_keys': false }, false],
    [{ enable_cascade_triggers: 'OFF' }, false],
    [{ 'skip-enable-cascade-triggers': true }, false],
    [{ enable_cascade_triggers: true, innodb_native_foreign_keys: 1 }, false],
    [{ INNODB_NATIVE_FOREIGN_KEYS: 'off' }, true],
    [{ 'loose-innodb_native_foreign_keys': 0 }, true],
    [{ 'loose-disable-innodb-native-foreign-keys': true }, true],
    [{ 'loose-enable-cascade-triggers': 'ON' }, true],
  ] as const;
  for (const [config, isNamed] of cases)
    assert.equal(initCnf(config).includes('innodb_native_foreign_keys'), isNamed, JSON.stringify(config));
});
