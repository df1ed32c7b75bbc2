import assert from 'node:assert/strict';
import { test } from 'node:test';
import { needsRebuild, obstacleTo } from './rebuild.ts';

const DEFAULT_LIST = { isOn: true, list: '' };
const table = (engine: string, ...columns: string[]) =>
  `CREATE TABLE \`t\` (\n${['`at` timestamp NULL', ...columns].map((item) => `  ${item}`).join(',\n')}\n) ENGINE=${engine} COMMENT=' ENGINE=InnoDB'`;
const isHeld = (...columns: string[]) => obstacleTo(table('InnoDB', ...columns), DEFAULT_LIST) !== undefined;

test('a table is left alone if a stored column could get other values in another time zone', () => {
  assert.ok(isHeld('`h` int GENERATED ALWAYS AS (hour(`at`)) STORED'));
  assert.ok(isHeld('`d` date GENERATED ALWAYS AS (from_unixtime(`n`)) STORED'));
  assert.ok(isHeld('`s` timestamp GENERATED ALWAYS AS (`d`) STORED NULL'));
  assert.ok(
    isHeld('`v` int GENERATED ALWAYS AS (hour(`at`)) VIRTUAL', '`s` int GENERATED ALWAYS AS (`v`) STORED'),
  );
  assert.ok(!isHeld('`v` int GENERATED ALWAYS AS (hour(`at`)) VIRTUAL'));
  assert.ok(!isHeld("`s` text GENERATED ALWAYS AS (json_extract(`doc`,_utf8mb4'$.title')) STORED"));
});

test('so is one whose stopwords are unknown, or of another engine', () => {
  assert.match(obstacleTo(table('InnoDB'), undefined) ?? '', /stopwords that cannot be read/);
  assert.deepEqual([needsRebuild(table('InnoDB')), needsRebuild(table('MyISAM'))], [true, false]);
});
