import assert from 'node:assert/strict';
import { test } from 'node:test';
import { autoIncrementOf, foreignKeysOf, hasFullText, keysOf } from '../sql/parse-show-create-table.ts';
import { assertUnchanged } from './copy-table-definitions.ts';

const statement = (counter = 7, type = 'int'): string => `CREATE TABLE \`t\` (
  \`a
  FULLTEXT KEY\` ${type} COMMENT 'a \` and ''',
  PRIMARY KEY (\`id\`),
  UNIQUE KEY \`u\`\`\` (\`b\`),
  KEY \`k\` (\`c\`) COMMENT '\\\\',
  CONSTRAINT \`f\` FOREIGN KEY (\`c\`) REFERENCES \`p\` (\`id\`)
) ENGINE=InnoDB AUTO_INCREMENT=${counter} COMMENT='ENGINE=x AUTO_INCREMENT=1'`;

test('parsing CREATE TABLE does not mistake keywords inside names and comments for keys or table options', () => {
  assert.deepEqual(keysOf(statement()), [
    { name: '`u```', definition: 'UNIQUE KEY `u``` (`b`)', isUnique: true },
    { name: '`k`', definition: "KEY `k` (`c`) COMMENT '\\\\'", isUnique: false },
  ]);
  assert.equal(foreignKeysOf(statement())[0]?.name, '`f`');
  assert.equal(hasFullText(statement()), false);
  assert.equal(autoIncrementOf(statement()), '7');
});

test('a migration copy tolerates a changed AUTO_INCREMENT counter on the source, but fails if a table is altered or renamed', () => {
  const definitions = (text: string, renames = '0') => ({
    databases: [],
    tables: [{ schema: 'app', name: 't', created: '', statement: text }],
    renames,
  });
  const before = definitions(statement());
  assertUnchanged(before, definitions(statement(8)));
  assert.throws(() => assertUnchanged(before, definitions(statement(7, 'bigint'))), /altered.*run no DDL/);
  assert.throws(() => assertUnchanged(before, definitions(statement(), '1')), /RENAME TABLE.*pause jobs/);
});
