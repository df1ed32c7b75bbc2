import assert from 'node:assert/strict';
import { test } from 'node:test';
import { rawStatement } from '../../../test/support/undo-tables.ts';
import { columnClausesOf } from './column-clauses.ts';
import type { RawStatement } from './query-event.ts';

const clausesOf = (text: string, settings: Partial<RawStatement> = {}) =>
  columnClausesOf(
    { ...rawStatement(`ALTER TABLE ${text}`), ...settings },
    { timestamp: '1.000000', timeZone: undefined },
  );

function definitionOf(text: string, settings?: Partial<RawStatement>): string | undefined {
  const [clause] = clausesOf(`t ADD c ${text}`, settings);
  return clause?.action === 'add' ? clause.initial?.definition : assert.fail(text);
}

test('the clauses of an ALTER TABLE name each column that it adds, drops or alters, and no key', () => {
  const clauses =
    clausesOf(`shop.t ADD (a DECIMAL(5, 2), \`key\` INT, INDEX (a)), ADD CONSTRAINT k UNIQUE (a, b), DROP COLUMN b, DROP FOREIGN KEY f,
    MODIFY c INT AFTER a, CHANGE d e INT COMMENT 'first, after', ALTER f SET DEFAULT 1, ALTER INDEX i INVISIBLE, RENAME COLUMN g TO h, RENAME TO u`);
  assert.deepEqual(
    clauses.map(
      (one) => `${one.action} ${one.name}${one.action === 'alter' ? ` ${one.newName} ${one.isMoved}` : ''}`,
    ),
    ['add a', 'add key', 'drop b', 'alter c c true', 'alter d e false', 'alter f f false', 'alter g h false'],
  );
});

test('the definition of an added column keeps only its type, its nullability and its default', () => {
  for (const [text, definition] of [
    ["enum('a', 'b') DEFAULT 'b' NOT NULL", "enum('a','b') NOT NULL DEFAULT 'b'"],
    [
      "varchar(9) character set latin1 collate latin1_bin not null comment 'default 1' after id",
      'varchar(9)character set latin1 NOT NULL',
    ],
    ['decimal(6, 2) unsigned default -1.5e0 unique', 'decimal(6,2)unsigned NULL DEFAULT -1.5e0'],
    ["bool DEFAULT b'1' NOT NULL;", "bool NOT NULL DEFAULT b'1'"],
    ['timestamp(3) null default now(3) on update now(3)', 'timestamp(3) NULL DEFAULT now(3)'],
    ["longtext DEFAULT (_utf8mb4'né')", "longtext NULL DEFAULT (_utf8mb4'né')"],
    ['int DEFAULT NULL REFERENCES p (id) ON DELETE SET DEFAULT', 'int NULL DEFAULT NULL'],
  ] as const)
    assert.equal(definitionOf(text), definition);
});

test("a default's text stays text, whatever the quotes and the escapes of its session", () => {
  assert.equal(
    definitionOf(String.raw`text default "a""\'), DROP b\n"`),
    `text NULL DEFAULT 'a"\\'), DROP b\n'`,
  );
  assert.equal(
    definitionOf(String.raw`text default 'a\'`, { backslashEscapes: false }),
    String.raw`text NULL DEFAULT 'a\\'`,
  );
});

test('a column has no definition if its rows get values of their own, or if it has more than constants', () => {
  for (const text of [
    'INT AUTO_INCREMENT UNIQUE',
    'SERIAL',
    'INT AS (a + 1)',
    'CHAR(36) DEFAULT (UUID())',
    'INT DEFAULT (`a`)',
    'INT DEFAULT (1--1)',
    "TEXT DEFAULT _latin1'é'",
  ])
    assert.equal(definitionOf(text), undefined, text);
});
