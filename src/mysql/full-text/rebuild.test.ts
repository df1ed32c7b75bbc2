import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rebuildOf } from './rebuild.ts';

const changesOf = (engine: string, ...keys: string[]) =>
  rebuildOf(
    { schema: 'app', name: 't' },
    `CREATE TABLE \`t\` (\n${['`a` text', ...keys].map((item) => `  ${item}`).join(',\n')}\n) ENGINE=${engine} COMMENT=' ENGINE=InnoDB'`,
  )?.changes.map((change) => /^ALTER TABLE `app`\.`t` (.*), ALGORITHM = INPLACE$/s.exec(change)?.[1]);

test('an index keeps all of its definition, and is dropped only in exchange for the new one', () => {
  assert.deepEqual(
    changesOf('InnoDB', "FULLTEXT KEY `a) ``b` (`a`,`),\n`) /*!50100 WITH PARSER `ngram` */  COMMENT 'x,'"),
    [
      "ADD FULLTEXT `mysql_operator_rebuild` (`a`,`),\n`) /*!50100 WITH PARSER `ngram` */  COMMENT 'x,'",
      'DROP INDEX `a) ``b`, RENAME INDEX `mysql_operator_rebuild` TO `a) ``b`',
    ],
  );
});

test('what an interrupted rebuild has left is dropped first', () => {
  assert.deepEqual(
    changesOf('InnoDB', 'FULLTEXT KEY `a` (`a`)', 'FULLTEXT KEY `mysql_operator_rebuild` (`a`)'),
    [
      'DROP INDEX `mysql_operator_rebuild`',
      'ADD FULLTEXT `mysql_operator_rebuild` (`a`)',
      'DROP INDEX `a`, RENAME INDEX `mysql_operator_rebuild` TO `a`',
    ],
  );
});

test('other indexes and other engines are left alone', () => {
  assert.equal(changesOf('InnoDB', "KEY `a` (`a`(9)) COMMENT 'FULLTEXT KEY `a` (`a`)'"), undefined);
  assert.equal(changesOf('MyISAM', 'FULLTEXT KEY `a` (`a`)'), undefined);
});
