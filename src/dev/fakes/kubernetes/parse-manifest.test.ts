import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseManifest } from './parse-manifest.ts';

const TEXT = 'kind: Mysql\nmetadata:\n  name: db\nspec:\n  size: 3\n  note: "a\u00a0b"\n';

test('a manifest may have any line ends, and any space in its values', () => {
  const object = { kind: 'Mysql', metadata: { name: 'db' }, spec: { size: 3, note: 'a\u00a0b' } };
  for (const end of ['\n', '\r\n', '\r'])
    assert.deepEqual(parseManifest(TEXT.replaceAll('\n', end)), [object]);
});

test('an empty name is named', () => {
  for (const name of ['', '""', '" "'])
    assert.throws(
      () => parseManifest(TEXT.replace('db', name)),
      /metadata.name is empty.*give the Mysql a name/,
    );
});

test('a no-break space is named with its line', () => {
  assert.throws(() => parseManifest(TEXT.replace('  note', '\u00a0 note')), /line 6 has a no-break/);
  assert.throws(() => parseManifest(TEXT.replace('size: ', 'size:\u00a0')), /line 5 has a no-break.*U\+00A0/);
  assert.throws(() => parseManifest(TEXT.replaceAll('  ', '\u00a0\u00a0')), /line 3 has a no-break/);
});

test('a label or an annotation that is no string is named', () => {
  const parsing = (marks: string) => () => parseManifest(TEXT.replace('spec:', `  ${marks}\nspec:`));
  assert.throws(parsing('annotations:\n    a: b\n    note:'), /metadata.annotations: note has no value/);
  assert.throws(
    parsing('labels: { tier: 1 }'),
    /metadata.labels: tier is no string: put its value in quotes/,
  );
  assert.doesNotThrow(parsing('annotations: { note: "" }'));
});
